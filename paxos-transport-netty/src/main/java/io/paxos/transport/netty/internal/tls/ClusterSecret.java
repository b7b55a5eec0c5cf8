// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.tls;

import static io.paxos.internal.base.Checks.checkIo;

import io.paxos.internal.base.PlainText;
import io.paxos.transport.netty.CredentialSource;
import io.paxos.transport.netty.internal.connect.FailureText;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPrivateKey;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.security.auth.x500.X500Principal;

/**
 * The secret of a cluster: a small CA, with which each node signs its own certificates. Immutable.
 * <pre>
 * secret        paxos-secret-CERTIFICATE.KEY
 * public part   paxos-public-CERTIFICATE
 * </pre>
 *
 * <p>Both fields are DER in the Base64 of URLs. While a secret is replaced, a text has several entries, between commas
 * or white space. The first one signs, and all are trusted. No message contains any part of a text.
 */
public final class ClusterSecret {
    /** The command that messages give for a new secret. */
    public static final String COMMAND = "paxos-kv secret --out cluster.secret";

    private static final int ENTRIES_MAX = 16;
    private static final String SECRET_PREFIX = "paxos-secret-";
    private static final String PUBLIC_PREFIX = "paxos-public-";
    private static final String SECRET_PREFIX_IN_BASE64 = "cGF4b3Mtc2VjcmV0";
    private static final Pattern ENTRY = Pattern.compile("paxos-(secret|public)-[\\w.-]{100,}+");
    private static final Pattern SEPARATOR = Pattern.compile("[\\s,]+");

    // No clock, however wrong, makes a certificate invalid. RFC 5280 reserves the second date for "never expires".
    private static final Instant VALID_FROM = Instant.parse("1960-01-01T00:00:00Z");
    private static final Instant VALID_UNTIL = Instant.parse("9999-12-31T23:59:59Z");

    private final List<X509Certificate> cas;
    private final PrivateKey signingKey;

    private ClusterSecret(List<X509Certificate> cas, PrivateKey signingKey) {
        this.cas = List.copyOf(cas);
        this.signingKey = signingKey;
    }

    /** Returns the text of a new secret, which is one line without a line end. */
    public static String generate() throws IOException {
        try {
            KeyPair keys = CertificateEncoder.newKeys();
            var name = CertificateEncoder.nameOf(
                    "Paxos secret " + HexFormat.of().toHexDigits(new SecureRandom().nextInt()));
            byte[] certificate = new CertificateEncoder(name, keys).encodeCa(VALID_FROM, VALID_UNTIL);
            return SECRET_PREFIX + encode(certificate) + "."
                    + encode(keys.getPrivate().getEncoded());
        } catch (GeneralSecurityException failure) {
            throw new IOException("cannot create a secret: " + FailureText.of(failure), failure);
        }
    }

    /** Reads the entries of a secret. The message of a failure begins with the origin, such as a file's name. */
    public static ClusterSecret parse(String origin, String text) throws IOException {
        List<X509Certificate> cas = new ArrayList<>();
        List<PrivateKey> keys = new ArrayList<>();
        for (String entry : entriesOf(origin, text)) {
            checkIo(
                    !entry.startsWith(PUBLIC_PREFIX),
                    origin + ": holds the public part, which is for clients; a node needs the secret itself");
            checkIo(entry.startsWith(SECRET_PREFIX), origin + ": " + whyNoSecret(text));
            String[] fields = entry.substring(SECRET_PREFIX.length()).split("\\.", -1);
            try {
                checkIo(fields.length == 2, "no key");
                X509Certificate ca = selfSigned(fields[0]);
                PrivateKey key = PrivateKeys.decode(Base64.getUrlDecoder().decode(fields[1]));
                checkIo(
                        key instanceof ECPrivateKey
                                && !PrivateKeys.certificatesOf(key, List.of(ca)).isEmpty(),
                        "key");
                cas.add(ca);
                keys.add(key);
            } catch (GeneralSecurityException | IOException | RuntimeException damaged) {
                // The cause is omitted, because a decoder may quote its input.
                throw new IOException(origin + ": the secret is incomplete or damaged; copy the whole line again");
            }
        }
        return new ClusterSecret(cas, keys.get(0));
    }

    private static String whyNoSecret(String text) {
        if (text.contains(SECRET_PREFIX)) {
            return "holds other text besides the secret, such as quotes, a comment or a line break; keep only the"
                    + " line that begins with " + SECRET_PREFIX;
        }
        if (text.contains(SECRET_PREFIX_IN_BASE64)) {
            return "holds the secret in Base64, as Kubernetes shows it; decode it first";
        }
        return "holds text that does not begin with " + SECRET_PREFIX + ". A secret is no password. Use the one of the"
                + " other nodes, or create one for a new cluster with `" + COMMAND + "`";
    }

    /** Returns whether the text contains a secret or a public part, intact or not. */
    public static boolean appearsIn(String text) {
        return ENTRY.matcher(text).find();
    }

    /** Hides each secret in a message that may quote a misplaced argument. */
    public static String hideIn(String message) {
        return ENTRY.matcher(message).replaceAll("paxos-$1-...");
    }

    /** Returns the certificates that a client trusts. Refuses the secret itself, so that no client is given it. */
    public static List<X509Certificate> parsePublicPart(String origin, String text) throws IOException {
        List<X509Certificate> cas = new ArrayList<>();
        for (String entry : entriesOf(origin, text)) {
            checkIo(
                    entry.startsWith(PUBLIC_PREFIX),
                    origin
                            + (entry.startsWith(SECRET_PREFIX)
                                    ? ": holds the secret itself, with which a client could act as a member"
                                    : ": holds text that does not begin with " + PUBLIC_PREFIX)
                            + "; print the public part with `paxos-kv secret --public cluster.secret`");
            try {
                cas.add(selfSigned(entry.substring(PUBLIC_PREFIX.length())));
            } catch (GeneralSecurityException | RuntimeException damaged) {
                throw new IOException(
                        origin + ": the public part is incomplete or damaged; copy the whole line again", damaged);
            }
        }
        return List.copyOf(cas);
    }

    private static List<String> entriesOf(String origin, String text) throws IOException {
        List<String> entries = SEPARATOR
                .splitAsStream(text)
                .map(PlainText::trim)
                .filter(entry -> !entry.isEmpty())
                .toList();
        checkIo(!entries.isEmpty(), origin + ": is empty");
        checkIo(entries.size() <= ENTRIES_MAX, origin + ": has more than " + ENTRIES_MAX + " entries");
        return entries;
    }

    /** The signature serves as a checksum. */
    private static X509Certificate selfSigned(String field) throws GeneralSecurityException {
        X509Certificate certificate = certificateOf(Base64.getUrlDecoder().decode(field));
        certificate.verify(certificate.getPublicKey());
        return certificate;
    }

    private static X509Certificate certificateOf(byte[] der) throws CertificateException {
        return (X509Certificate)
                CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(der));
    }

    /** Returns the last word of a CA's name, which is random and no secret. */
    static String idOf(X500Principal name) {
        return PlainText.oneLine(name.getName().substring(name.getName().lastIndexOf(' ') + 1));
    }

    /** Returns the certificate of each entry, in the order of the text. */
    public List<X509Certificate> cas() {
        return cas;
    }

    /** Returns what a client needs to recognize the nodes, as one line. */
    public String publicPart() {
        return cas.stream().map(ca -> PUBLIC_PREFIX + encode(derOf(ca))).collect(Collectors.joining(","));
    }

    /** Returns the public part as a CA file, for other programs. */
    public String publicPem() {
        return cas.stream()
                .map(ca -> CertificateEncoder.pemOf("CERTIFICATE", derOf(ca)))
                .collect(Collectors.joining());
    }

    /** Creates a key, and signs a certificate for it. The result trusts no CA. */
    CredentialSource.Content issue(List<String> names) throws IOException {
        X509Certificate ca = cas.get(0);
        var encoder = new CertificateEncoder(ca.getSubjectX500Principal(), new KeyPair(ca.getPublicKey(), signingKey));
        try {
            KeyPair keys = CertificateEncoder.newKeys();
            byte[] certificate = encoder.encodeMember("Paxos node", names, keys.getPublic(), VALID_FROM, VALID_UNTIL);
            return new CredentialSource.Content(List.of(certificateOf(certificate)), keys.getPrivate(), List.of());
        } catch (GeneralSecurityException failure) {
            throw new IOException("cannot sign a certificate with the secret: " + FailureText.of(failure), failure);
        }
    }

    private static byte[] derOf(X509Certificate certificate) {
        try {
            return certificate.getEncoded();
        } catch (CertificateException impossible) {
            throw new IllegalStateException("a decoded certificate keeps its bytes", impossible);
        }
    }

    private static String encode(byte[] der) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(der);
    }
}
