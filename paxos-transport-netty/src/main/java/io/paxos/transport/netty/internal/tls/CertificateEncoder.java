// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.tls;

import static io.paxos.transport.netty.internal.tls.Der.BIT_STRING;
import static io.paxos.transport.netty.internal.tls.Der.BOOLEAN;
import static io.paxos.transport.netty.internal.tls.Der.EXPLICIT;
import static io.paxos.transport.netty.internal.tls.Der.GENERALIZED_TIME;
import static io.paxos.transport.netty.internal.tls.Der.IMPLICIT;
import static io.paxos.transport.netty.internal.tls.Der.INTEGER;
import static io.paxos.transport.netty.internal.tls.Der.OCTET_STRING;
import static io.paxos.transport.netty.internal.tls.Der.SEQUENCE;
import static io.paxos.transport.netty.internal.tls.Der.UTC_TIME;
import static io.paxos.transport.netty.internal.tls.Der.encode;
import static io.paxos.transport.netty.internal.tls.Der.oid;

import io.netty.util.NetUtil;
import io.paxos.internal.base.Sha256;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.spec.ECGenParameterSpec;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import javax.security.auth.x500.X500Principal;

/** Encodes and signs the X.509 certificates (RFC 5280) of a small CA. The JDK has no API for this. */
public record CertificateEncoder(X500Principal issuer, KeyPair issuerKeys) {
    private static final byte[] ECDSA_WITH_SHA256 = encode(SEQUENCE, oid("2a8648ce3d040302"));
    private static final byte[] BASIC_CONSTRAINTS = oid("551d13");
    private static final byte[] SUBJECT_ALT_NAME = oid("551d11");
    private static final byte[] EXTENDED_KEY_USAGE = oid("551d25");
    private static final byte[] KEY_USAGE = oid("551d0f");
    private static final byte[] SUBJECT_KEY_IDENTIFIER = oid("551d0e");
    private static final byte[] AUTHORITY_KEY_IDENTIFIER = oid("551d23");
    private static final byte[] SERVER_AUTH = oid("2b06010505070301");
    private static final byte[] CLIENT_AUTH = oid("2b06010505070302");
    private static final byte[] TRUE = encode(BOOLEAN, new byte[] {-1});
    private static final byte[] VERSION_3 = encode(EXPLICIT, encode(INTEGER, new byte[] {2}));

    // Key usages. The first byte of a bit string counts the unused bits at its end.
    private static final byte[] DIGITAL_SIGNATURE = encode(BIT_STRING, new byte[] {7, (byte) 0x80});
    private static final byte[] CERTIFICATE_AND_CRL_SIGNING = encode(BIT_STRING, new byte[] {1, 0x06});

    private static final int KEY_IDENTIFIER_BYTES = 20;
    private static final int SERIAL_BITS = 127;
    private static final int LAST_UTC_TIME_YEAR = 2049;
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuuMMddHHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

    /** Creates a key pair of the kind with which this class signs. */
    public static KeyPair newKeys() throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec("secp256r1"));
        return generator.generateKeyPair();
    }

    public static X500Principal nameOf(String commonName) {
        return new X500Principal("CN=" + commonName);
    }

    static String pemOf(String label, byte[] der) {
        String base64 = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der);
        return "-----BEGIN " + label + "-----\n" + base64 + "\n-----END " + label + "-----\n";
    }

    /** Returns the issuer's own certificate. */
    public byte[] encodeCa(Instant from, Instant until) throws GeneralSecurityException {
        return encodeCa(issuer, issuerKeys.getPublic(), from, until);
    }

    public byte[] encodeCa(X500Principal subject, PublicKey key, Instant from, Instant until)
            throws GeneralSecurityException {
        byte[] caConstraint = encode(SEQUENCE, BASIC_CONSTRAINTS, TRUE, encode(OCTET_STRING, encode(SEQUENCE, TRUE)));
        return sign(subject, key, from, until, CERTIFICATE_AND_CRL_SIGNING, caConstraint);
    }

    public byte[] encodeMember(String subject, List<String> names, PublicKey key, Instant from, Instant until)
            throws GeneralSecurityException {
        byte[][] encodedNames =
                names.stream().map(CertificateEncoder::encodeGeneralName).toArray(byte[][]::new);
        byte[] alternativeNames =
                encode(SEQUENCE, SUBJECT_ALT_NAME, encode(OCTET_STRING, encode(SEQUENCE, encodedNames)));
        byte[] usages =
                encode(SEQUENCE, EXTENDED_KEY_USAGE, encode(OCTET_STRING, encode(SEQUENCE, SERVER_AUTH, CLIENT_AUTH)));
        return sign(nameOf(subject), key, from, until, DIGITAL_SIGNATURE, alternativeNames, usages);
    }

    private byte[] sign(
            X500Principal subject, PublicKey key, Instant from, Instant until, byte[] usage, byte[]... others)
            throws GeneralSecurityException {
        byte[] ownIdentifier = encode(OCTET_STRING, identifierOf(key));
        byte[] issuerIdentifier = encode(SEQUENCE, encode(IMPLICIT, identifierOf(issuerKeys.getPublic())));
        List<byte[]> extensions = new ArrayList<>(List.of(others));
        extensions.add(encode(SEQUENCE, KEY_USAGE, TRUE, encode(OCTET_STRING, usage)));
        extensions.add(encode(SEQUENCE, SUBJECT_KEY_IDENTIFIER, encode(OCTET_STRING, ownIdentifier)));
        extensions.add(encode(SEQUENCE, AUTHORITY_KEY_IDENTIFIER, encode(OCTET_STRING, issuerIdentifier)));
        byte[] content = encode(
                SEQUENCE,
                VERSION_3,
                encode(INTEGER, new BigInteger(SERIAL_BITS, new SecureRandom()).toByteArray()),
                ECDSA_WITH_SHA256,
                issuer.getEncoded(),
                encode(SEQUENCE, encodeTime(from), encodeTime(until)),
                subject.getEncoded(),
                key.getEncoded(),
                encode(EXPLICIT | 3, encode(SEQUENCE, extensions.toArray(byte[][]::new))));
        Signature signature = Signature.getInstance("SHA256withECDSA");
        signature.initSign(issuerKeys.getPrivate());
        signature.update(content);
        return encode(SEQUENCE, content, ECDSA_WITH_SHA256, encode(BIT_STRING, new byte[] {0}, signature.sign()));
    }

    private static byte[] identifierOf(PublicKey key) {
        return Arrays.copyOf(Sha256.of(key.getEncoded()), KEY_IDENTIFIER_BYTES);
    }

    private static byte[] encodeGeneralName(String name) {
        byte[] address = NetUtil.createByteArrayFromIpAddressString(name);
        if (address != null) {
            return encode(IMPLICIT | CertificateNames.IP_ADDRESS, address);
        }
        int tag = name.contains(":") ? CertificateNames.URI : CertificateNames.DNS_NAME;
        return encode(IMPLICIT | tag, name.getBytes(StandardCharsets.US_ASCII));
    }

    private static byte[] encodeTime(Instant instant) {
        String text = TIME.format(instant);
        return instant.atZone(ZoneOffset.UTC).getYear() <= LAST_UTC_TIME_YEAR
                ? encode(UTC_TIME, text.substring(2).getBytes(StandardCharsets.US_ASCII))
                : encode(GENERALIZED_TIME, text.getBytes(StandardCharsets.US_ASCII));
    }
}
