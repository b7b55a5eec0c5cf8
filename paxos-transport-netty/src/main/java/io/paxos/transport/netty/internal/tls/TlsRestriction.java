// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.tls;

import static io.paxos.internal.base.Checks.checkIo;

import io.paxos.transport.netty.internal.connect.FailureText;
import java.io.IOException;
import java.util.List;
import javax.net.ssl.SSLContext;

/**
 * The protocol versions and cipher suites to which an operator limits TLS. An empty list sets no limit.
 *
 * @param origin begins the message of a failure
 */
public record TlsRestriction(String origin, List<String> protocols, List<String> ciphers) {
    private static final String TLS_13 = "TLSv1.3";
    private static final List<String> PROTOCOLS = List.of(TLS_13, "TLSv1.2");

    /** A source of credentials that also has options. */
    public interface Source {
        TlsRestriction options() throws IOException;
    }

    /** Fails if the options leave nothing for TLS 1.3. */
    public void requireTls13() throws IOException {
        checkIo(
                allowedProtocols().contains(TLS_13)
                        && (ciphers.isEmpty() || ciphers.stream().anyMatch(TlsRestriction::isOfTls13)),
                origin + " exclude TLS 1.3, which the members use; allow TLSv1.3, and a cipher such as"
                        + " TLS_AES_128_GCM_SHA256");
    }

    private static boolean isOfTls13(String cipher) {
        return !cipher.contains("_WITH_") && !cipher.endsWith("_SCSV");
    }

    private List<String> allowedProtocols() {
        return PROTOCOLS.stream()
                .filter(protocol -> protocols.isEmpty() || protocols.contains(protocol))
                .toList();
    }

    /** Returns an {@link AdjustedContext} that obeys the options, or the given context if they set no limit. */
    public SSLContext restrict(SSLContext context) throws IOException {
        if (protocols.isEmpty() && ciphers.isEmpty()) {
            return context;
        }
        List<String> allowed = allowedProtocols();
        checkIo(!allowed.isEmpty(), origin + " allow neither " + String.join(" nor ", PROTOCOLS));
        List<String> known = List.of(context.getSupportedSSLParameters().getCipherSuites());
        for (String cipher : ciphers) {
            checkIo(
                    known.contains(cipher),
                    origin + " name the cipher '" + FailureText.printable(cipher) + "', which Java does not offer");
        }
        checkIo(
                ciphers.isEmpty()
                        || ciphers.stream()
                                .anyMatch(cipher -> allowed.contains(isOfTls13(cipher) ? TLS_13 : "TLSv1.2")),
                origin + " name no cipher for " + String.join(" or ", allowed));
        return new AdjustedContext(() -> context, engine -> {
            engine.setEnabledProtocols(allowed.toArray(String[]::new));
            if (!ciphers.isEmpty()) {
                engine.setEnabledCipherSuites(ciphers.toArray(String[]::new));
            }
        });
    }
}
