// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.tls;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.SignatureException;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECKey;
import java.security.interfaces.RSAKey;
import java.security.spec.AlgorithmParameterSpec;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.MGF1ParameterSpec;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.PSSParameterSpec;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;

/** Decodes private keys, and finds the certificates that belong to a key. */
final class PrivateKeys {
    // Object identifiers of key types.
    private static final String RSA = "2a864886f70d010101";
    private static final String RSA_PSS = "2a864886f70d01010a";
    private static final String EC = "2a8648ce3d0201";
    private static final String ED25519 = "2b6570";
    private static final String ED448 = "2b6571";
    private static final String DSA = "2a8648ce380401";

    /** P-256, P-384 and P-521. The JDK reads keys on other curves, but cannot sign with them. */
    private static final List<String> CURVES = List.of("secp256r1", "secp384r1", "secp521r1");

    private static final int DSA_FIELDS = 6;
    private static final byte[] CHALLENGE = "a test of the key pair".getBytes(StandardCharsets.US_ASCII);
    private static final PSSParameterSpec PSS_DEFAULT =
            new PSSParameterSpec("SHA-256", "MGF1", MGF1ParameterSpec.SHA256, 32, PSSParameterSpec.TRAILER_FIELD_BC);

    private PrivateKeys() {}

    /**
     * Decodes a key in PKCS #8, PKCS #1 (RSA) or SEC 1 (EC). The structure selects the format, because some programs
     * write the PEM label of another one.
     */
    static PrivateKey decode(byte[] der) throws GeneralSecurityException, IOException {
        List<Der> fields = Der.first(der).children();
        if (fields.size() < 2 || fields.get(0).tag() != Der.INTEGER) {
            throw new InvalidKeyException("it is encrypted, or it is no private key");
        }
        return switch (fields.get(1).tag()) {
            case Der.INTEGER ->
                fields.size() == DSA_FIELDS ? create(DSA, der) : create(RSA, wrap(RSA, Der.encode(Der.NULL), der));
            case Der.OCTET_STRING -> create(EC, wrap(EC, curveOf(fields), der));
            default ->
                create(
                        HexFormat.of()
                                .formatHex(Der.first(fields.get(1).content()).content()),
                        der);
        };
    }

    private static byte[] curveOf(List<Der> fields) throws InvalidKeyException {
        return fields.stream()
                .filter(field -> field.tag() == Der.EXPLICIT)
                .findFirst()
                .orElseThrow(() -> new InvalidKeyException("it names no curve"))
                .content();
    }

    /** Converts a key to PKCS #8, which is the only format that the JDK reads. */
    private static byte[] wrap(String type, byte[] parameters, byte[] key) {
        return Der.encode(
                Der.SEQUENCE,
                Der.encode(Der.INTEGER, new byte[] {0}),
                Der.encode(Der.SEQUENCE, Der.oid(type), parameters),
                Der.encode(Der.OCTET_STRING, key));
    }

    private static PrivateKey create(String type, byte[] pkcs8) throws GeneralSecurityException {
        String algorithm = switch (type) {
            case RSA -> "RSA";
            case RSA_PSS -> "RSASSA-PSS";
            case EC -> "EC";
            case ED25519, ED448 -> "EdDSA";
            default ->
                throw new InvalidKeyException("its type " + (type.equals(DSA) ? "DSA " : "")
                        + "cannot sign in TLS 1.3; use EC, RSA or EdDSA");
        };
        PrivateKey key;
        try {
            key = KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
        } catch (RuntimeException malformed) { // the JDK does not check every field before it uses it
            throw new InvalidKeyException("it is damaged", malformed);
        }
        if (key instanceof ECKey ec) {
            requireSupportedCurve(ec);
        }
        return key;
    }

    private static void requireSupportedCurve(ECKey key) throws GeneralSecurityException {
        AlgorithmParameters curve = parametersOf(key.getParams());
        String name = nameOf(curve);
        for (String supported : CURVES) {
            if (name.equals(nameOf(parametersOf(new ECGenParameterSpec(supported))))) {
                return;
            }
        }
        throw new InvalidKeyException("Java's TLS does not support its curve " + curve + "; use P-256, P-384 or P-521");
    }

    private static AlgorithmParameters parametersOf(AlgorithmParameterSpec curve) throws GeneralSecurityException {
        AlgorithmParameters parameters = AlgorithmParameters.getInstance("EC", "SunEC");
        parameters.init(curve);
        return parameters;
    }

    /** The JDK does not specify which of a curve's names it returns. */
    private static String nameOf(AlgorithmParameters curve) throws GeneralSecurityException {
        return curve.getParameterSpec(ECGenParameterSpec.class).getName();
    }

    /** Returns the certificates whose public key verifies a signature of the key. */
    static List<X509Certificate> certificatesOf(PrivateKey key, List<X509Certificate> candidates)
            throws GeneralSecurityException {
        Signature signer = newSignature(key);
        signer.initSign(key);
        signer.update(CHALLENGE);
        byte[] signature = signer.sign();
        List<X509Certificate> matching = new ArrayList<>();
        for (X509Certificate candidate : candidates) {
            if (verifies(candidate.getPublicKey(), newSignature(key), signature)) {
                matching.add(candidate);
            }
        }
        return matching;
    }

    private static boolean verifies(PublicKey key, Signature verifier, byte[] signature) {
        try {
            verifier.initVerify(key);
            verifier.update(CHALLENGE);
            return verifier.verify(signature);
        } catch (InvalidKeyException | SignatureException otherKindOfKey) {
            return false;
        }
    }

    private static Signature newSignature(PrivateKey key) throws GeneralSecurityException {
        if (key instanceof RSAKey rsa && key.getAlgorithm().equals("RSASSA-PSS")) {
            Signature signature = Signature.getInstance("RSASSA-PSS");
            signature.setParameter(Objects.<AlgorithmParameterSpec>requireNonNullElse(rsa.getParams(), PSS_DEFAULT));
            return signature;
        }
        return Signature.getInstance(
                key instanceof RSAKey ? "SHA256withRSA" : key instanceof ECKey ? "SHA256withECDSA" : "EdDSA");
    }
}
