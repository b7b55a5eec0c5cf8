// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty;

import io.paxos.transport.netty.connect.FailureText;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads certificates and private keys from a PEM file. Every exception names the file and the reason. */
final class PemFile {
    private static final int BYTES_MAX = 4 << 20;
    private static final Pattern BEGIN = Pattern.compile("-----BEGIN ([A-Z0-9 ]{1,40})-----");

    private final Path path;
    private final String text;

    private PemFile(Path path, String text) {
        this.path = path;
        this.text = text;
    }

    static PemFile read(Path path) throws IOException {
        String problem = FailureText.whyUnreadable(path);
        if (problem != null || !Files.isRegularFile(path)) {
            throw new IOException(path + ": " + (problem != null ? problem : "is not a regular file"));
        }
        byte[] bytes;
        try (InputStream in = Files.newInputStream(path)) {
            bytes = in.readNBytes(BYTES_MAX + 1);
        } catch (IOException failed) {
            throw new IOException(path + ": " + FailureText.of(failed), failed);
        }
        if (bytes.length > BYTES_MAX) {
            throw new IOException(path + ": is larger than " + BYTES_MAX + " bytes");
        }
        return new PemFile(path, new String(bytes, StandardCharsets.ISO_8859_1));
    }

    /** Returns all certificates in their order. The file must contain at least one. */
    List<X509Certificate> certificates() throws IOException {
        List<X509Certificate> certificates = new ArrayList<>();
        for (byte[] block : blocks("CERTIFICATE")) {
            try {
                certificates.add(decodeCertificate(block));
            } catch (CertificateException malformed) {
                throw new IOException(
                        path + ": contains an unreadable certificate: " + FailureText.of(malformed), malformed);
            }
        }
        if (certificates.isEmpty()) {
            throw new IOException(path + ": contains no certificate in PEM format");
        }
        return certificates;
    }

    static X509Certificate decodeCertificate(byte[] der) throws CertificateException {
        return (X509Certificate)
                CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(der));
    }

    /** Returns the first private key. */
    PKCS8EncodedKeySpec privateKey() throws IOException {
        List<byte[]> keys = blocks("PRIVATE KEY");
        if (!keys.isEmpty()) {
            return new PKCS8EncodedKeySpec(keys.get(0));
        }
        if (text.contains(" PRIVATE KEY-----")) {
            throw new IOException(path + ": the key is encrypted or not in PKCS #8; convert it with"
                    + " openssl pkcs8 -topk8 -nocrypt");
        }
        throw new IOException(path + ": contains no private key in PEM format");
    }

    private List<byte[]> blocks(String label) throws IOException {
        List<byte[]> blocks = new ArrayList<>();
        Matcher begin = BEGIN.matcher(text);
        int end = 0;
        while (begin.find(end)) {
            end = text.indexOf("-----END " + begin.group(1) + "-----", begin.end());
            if (end < 0) {
                throw new IOException(path + ": is incomplete: a " + begin.group(1) + " block has no END line");
            }
            if (begin.group(1).equals(label)) {
                try {
                    blocks.add(Base64.getDecoder()
                            .decode(text.substring(begin.end(), end).replaceAll("\\s", "")));
                } catch (IllegalArgumentException malformed) {
                    throw new IOException(path + ": a " + label + " block is not valid Base64", malformed);
                }
            }
        }
        return blocks;
    }
}
