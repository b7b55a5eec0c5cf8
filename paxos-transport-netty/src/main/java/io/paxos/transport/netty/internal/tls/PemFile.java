// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.tls;

import static io.paxos.internal.base.Checks.checkIo;

import io.paxos.transport.netty.internal.connect.FailureText;
import io.paxos.transport.netty.internal.connect.SmallFiles;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Reads certificates and private keys from a PEM file (RFC 7468). It ignores other blocks, and text between blocks.
 * Every exception names the file and the reason. Netty's reader is no substitute, because it needs Bouncy Castle for
 * keys in the formats PKCS #1 and SEC 1.
 */
public final class PemFile {
    private static final int BYTES_MAX = 4 << 20;
    private static final Pattern BEGIN = Pattern.compile("-BEGIN ([A-Z0-9 ]{1,40})-++");

    /** A PEM block, or a long text in Base64. No message may repeat such a name, because it can be a key. */
    private static final Pattern KEY_TEXT = Pattern.compile("-----BEGIN|^(?!/)[A-Za-z0-9+/=\\s]{64,}$");

    private static final String TRUSTED_CERTIFICATE = "TRUSTED CERTIFICATE";
    private static final Set<String> CERTIFICATES = Set.of("CERTIFICATE", "X509 CERTIFICATE", TRUSTED_CERTIFICATE);

    /** The object identifiers of serverAuth and anyExtendedKeyUsage. Every CA file verifies servers. */
    private static final Set<String> TLS_USES = Set.of("2b06010505070301", "551d2500");

    private record Block(String label, String body) {}

    private final String name;
    private final byte[] bytes;
    private final List<Block> blocks = new ArrayList<>();

    PemFile(String name, byte[] bytes) throws IOException {
        this.name = name;
        this.bytes = bytes;
        // PEM is ASCII. The rest of the file may have any bytes.
        String text = new String(bytes, StandardCharsets.US_ASCII);
        Matcher begin = BEGIN.matcher(text);
        int end = 0;
        while (begin.find(end)) {
            String label = begin.group(1);
            end = text.indexOf("-END " + label + "-", begin.end());
            checkIo(end >= 0, name + ": is incomplete: a " + label + " block has no END line");
            int bodyEnd = end;
            while (bodyEnd > begin.end() && text.charAt(bodyEnd - 1) == '-') {
                bodyEnd--;
            }
            blocks.add(new Block(label, text.substring(begin.end(), bodyEnd)));
        }
    }

    public static PemFile read(Path path) throws IOException {
        boolean isKey = KEY_TEXT.matcher(path.toString()).find() && !Files.exists(path);
        checkIo(!isKey, "expected the name of a file, but got its content");
        boolean isPipeOrDevice = Files.isReadable(path) && !Files.isDirectory(path) && !Files.isRegularFile(path);
        checkIo(!isPipeOrDevice, path + ": is not a regular file");
        return new PemFile(path.toString(), SmallFiles.read(path, BYTES_MAX));
    }

    /** Returns all certificates in their order. The file must contain at least one. */
    public List<X509Certificate> certificates() throws IOException {
        List<X509Certificate> certificates = new ArrayList<>();
        for (Block block : blocks) {
            if (CERTIFICATES.contains(block.label())) {
                byte[] der = decode(block);
                try {
                    if (!block.label().equals(TRUSTED_CERTIFICATE) || !hasRejectedUses(der)) {
                        certificates.add(decodeCertificate(der));
                    }
                } catch (CertificateException | IOException malformed) {
                    throw new IOException(
                            name + ": contains an unreadable certificate: " + FailureText.of(malformed), malformed);
                }
            }
        }
        if (certificates.isEmpty()) {
            throw missing("certificate");
        }
        return certificates;
    }

    /** OpenSSL appends trust settings to a certificate. They can reject uses, or list the only trusted ones. */
    private static boolean hasRejectedUses(byte[] der) throws IOException {
        List<Der> parts = Der.all(der);
        for (Der field : parts.size() > 1 ? parts.get(1).children() : List.<Der>of()) {
            if (field.tag() == Der.EXPLICIT || (field.tag() == Der.SEQUENCE && !includesTls(field.children()))) {
                return true;
            }
        }
        return false;
    }

    private static boolean includesTls(List<Der> uses) {
        return uses.stream().anyMatch(use -> TLS_USES.contains(HexFormat.of().formatHex(use.content())));
    }

    private static X509Certificate decodeCertificate(byte[] der) throws CertificateException {
        return (X509Certificate)
                CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(der));
    }

    /** Returns the first private key that is not encrypted. */
    PrivateKey privateKey() throws IOException {
        boolean encrypted = false;
        for (Block block : blocks) {
            if (block.label().startsWith("ENCRYPTED ") || block.body().contains("4,ENCRYPTED")) {
                encrypted = true;
            } else if (block.label().endsWith("PRIVATE KEY") && !block.label().startsWith("OPENSSH")) {
                byte[] der = decode(block);
                try {
                    return PrivateKeys.decode(der);
                } catch (GeneralSecurityException | IOException unusable) {
                    throw new IOException(name + ": the key cannot be used: " + FailureText.of(unusable), unusable);
                }
            }
        }
        if (encrypted) {
            throw new IOException(name + ": the key is encrypted; decrypt it with openssl pkey -in OLD -out NEW");
        }
        throw missing("private key");
    }

    private byte[] decode(Block block) throws IOException {
        try {
            return Base64.getDecoder().decode(block.body().replaceAll("\\s", ""));
        } catch (IllegalArgumentException malformed) {
            String hint = block.body().contains("\\n") ? "; replace each \\n by a line break" : "";
            throw new IOException(name + ": a " + block.label() + " block is not valid Base64" + hint, malformed);
        }
    }

    private IOException missing(String kind) {
        String labels = blocks.stream()
                .map(block -> block.label().equals(TRUSTED_CERTIFICATE) && kind.equals("certificate")
                        ? TRUSTED_CERTIFICATE + " with rejected uses"
                        : block.label())
                .distinct()
                .collect(Collectors.joining(", "));
        String found = blocks.isEmpty() ? OtherFormat.describe(bytes) : "it has only " + FailureText.printable(labels);
        return new IOException(name + ": contains no " + kind + " in PEM format; " + found);
    }
}
