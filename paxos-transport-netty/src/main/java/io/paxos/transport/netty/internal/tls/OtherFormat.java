// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.tls;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.regex.Pattern;

/** Names the format of a file that was given in place of a PEM file, and the way to convert it. */
final class OtherFormat {
    private static final int HEAD_BYTES = 8;

    /** A sequence that begins with the version 3. */
    private static final Pattern PKCS_12 = Pattern.compile("30(..|81..|82....|83......)020103.*");

    /** A sequence with a long length, or the short sequence of an EC or EdDSA key. */
    private static final Pattern DER = Pattern.compile("30(8[0-3]|..0201).*");

    private OtherFormat() {}

    static String describe(byte[] bytes) {
        String head = HexFormat.of().formatHex(bytes, 0, Math.min(bytes.length, HEAD_BYTES));
        String text = new String(bytes, StandardCharsets.ISO_8859_1).strip();
        if (text.isEmpty()) {
            return "it is empty";
        }
        if (head.startsWith("feedfeed") || head.startsWith("cececece")) {
            return "it is a Java key store; convert it with keytool -importkeystore and openssl pkcs12 -nodes";
        }
        if (PKCS_12.matcher(head).matches()) {
            return "it is a PKCS #12 key store; convert it with openssl pkcs12 -nodes";
        }
        if (DER.matcher(head).matches()) {
            return "it is in DER format; convert it with openssl x509 -inform der, or openssl pkey -inform der";
        }
        if (text.contains("-\0B\0E\0G\0I\0N")) {
            return "it is in UTF-16; save the file as UTF-8";
        }
        // These are five dashes in Base64, as in the manifest of a Kubernetes secret.
        if (text.startsWith("LS0tLS")) {
            return "it is encoded in Base64 a second time; decode it with base64 -d";
        }
        return "it has no line -----BEGIN ...-----";
    }
}
