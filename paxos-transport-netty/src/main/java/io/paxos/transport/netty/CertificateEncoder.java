// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty;

import io.netty.util.NetUtil;
import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import javax.security.auth.x500.X500Principal;

/** Encodes and signs the X.509 certificates (RFC 5280) of a {@link DevelopmentCa}. The JDK has no API for this. */
final class CertificateEncoder {
    // DER tags.
    private static final int BOOLEAN = 0x01;
    private static final int INTEGER = 0x02;
    private static final int BIT_STRING = 0x03;
    private static final int OCTET_STRING = 0x04;
    private static final int OBJECT_IDENTIFIER = 0x06;
    private static final int UTC_TIME = 0x17;
    private static final int GENERALIZED_TIME = 0x18;
    private static final int SEQUENCE = 0x30;
    private static final int IMPLICIT = 0x80;
    private static final int EXPLICIT = 0xA0;

    private static final byte[] ECDSA_WITH_SHA256 = der(SEQUENCE, oid("2a8648ce3d040302"));
    private static final byte[] BASIC_CONSTRAINTS = oid("551d13");
    private static final byte[] SUBJECT_ALT_NAME = oid("551d11");
    private static final byte[] EXTENDED_KEY_USAGE = oid("551d25");
    private static final byte[] SERVER_AUTH = oid("2b06010505070301");
    private static final byte[] CLIENT_AUTH = oid("2b06010505070302");
    private static final byte[] TRUE = der(BOOLEAN, new byte[] {-1});
    private static final byte[] VERSION_3 = der(EXPLICIT, der(INTEGER, new byte[] {2}));

    private static final int SERIAL_BITS = 127;
    private static final int LAST_UTC_TIME_YEAR = 2049;
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuuMMddHHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

    private final String issuer;
    private final PrivateKey issuerKey;

    CertificateEncoder(String issuer, PrivateKey issuerKey) {
        this.issuer = issuer;
        this.issuerKey = issuerKey;
    }

    byte[] encodeCa(PublicKey key, Instant from, Instant until) throws GeneralSecurityException {
        byte[] caConstraint = der(SEQUENCE, BASIC_CONSTRAINTS, TRUE, der(OCTET_STRING, der(SEQUENCE, TRUE)));
        return encode(issuer, key, from, until, caConstraint);
    }

    byte[] encodeMember(String subject, List<String> names, PublicKey key, Instant from, Instant until)
            throws GeneralSecurityException {
        byte[][] encodedNames =
                names.stream().map(CertificateEncoder::encodeGeneralName).toArray(byte[][]::new);
        byte[] alternativeNames = der(SEQUENCE, SUBJECT_ALT_NAME, der(OCTET_STRING, der(SEQUENCE, encodedNames)));
        byte[] usages = der(SEQUENCE, EXTENDED_KEY_USAGE, der(OCTET_STRING, der(SEQUENCE, SERVER_AUTH, CLIENT_AUTH)));
        return encode(subject, key, from, until, alternativeNames, usages);
    }

    private byte[] encode(String subject, PublicKey key, Instant from, Instant until, byte[]... extensions)
            throws GeneralSecurityException {
        byte[] content = der(
                SEQUENCE,
                VERSION_3,
                der(INTEGER, new BigInteger(SERIAL_BITS, new SecureRandom()).toByteArray()),
                ECDSA_WITH_SHA256,
                new X500Principal("CN=" + issuer).getEncoded(),
                der(SEQUENCE, encodeTime(from), encodeTime(until)),
                new X500Principal("CN=" + subject).getEncoded(),
                key.getEncoded(),
                der(EXPLICIT | 3, der(SEQUENCE, extensions)));
        Signature signature = Signature.getInstance("SHA256withECDSA");
        signature.initSign(issuerKey);
        signature.update(content);
        return der(SEQUENCE, content, ECDSA_WITH_SHA256, der(BIT_STRING, new byte[] {0}, signature.sign()));
    }

    private static byte[] encodeGeneralName(String name) {
        byte[] address = NetUtil.createByteArrayFromIpAddressString(name);
        if (address != null) {
            return der(IMPLICIT | CertificateNames.IP_ADDRESS, address);
        }
        int tag = name.contains(":") ? CertificateNames.URI : CertificateNames.DNS_NAME;
        return der(IMPLICIT | tag, name.getBytes(StandardCharsets.US_ASCII));
    }

    private static byte[] encodeTime(Instant instant) {
        String text = TIME.format(instant);
        return instant.atZone(ZoneOffset.UTC).getYear() <= LAST_UTC_TIME_YEAR
                ? der(UTC_TIME, text.substring(2).getBytes(StandardCharsets.US_ASCII))
                : der(GENERALIZED_TIME, text.getBytes(StandardCharsets.US_ASCII));
    }

    private static byte[] oid(String hex) {
        return der(OBJECT_IDENTIFIER, HexFormat.of().parseHex(hex));
    }

    /** Encodes tag, length and content. The content must be shorter than 64 KiB. */
    private static byte[] der(int tag, byte[]... parts) {
        int length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(tag);
        if (length > 0xFF) {
            out.write(0x82);
            out.write(length >>> 8);
        } else if (length > 0x7F) {
            out.write(0x81);
        }
        out.write(length);
        Arrays.stream(parts).forEach(out::writeBytes);
        return out.toByteArray();
    }
}
