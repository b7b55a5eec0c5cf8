// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty;

import io.paxos.model.ClusterId;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.connect.Address;
import io.paxos.transport.netty.connect.FailureText;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds the credentials for new connections, replaces them when the files change, and warns before they expire.
 *
 * <p>A reload rejects files that would introduce a new {@link Defect}. At startup, a defect only causes a warning, so
 * that the operator can correct the files without a restart.
 *
 * <p>Any thread may call {@link #current}. One thread at a time calls the other methods.
 */
final class CertificateReloader {
    private static final Logger LOG = LoggerFactory.getLogger(CertificateReloader.class);

    private static final Duration EXPIRY_WARNING_LEAD_TIME = Duration.ofDays(14);
    private static final Duration WARNING_INTERVAL = Duration.ofDays(1);

    /** Reasons why a peer with the same CA file refuses this node's certificate. */
    private enum Defect {
        DATES,
        CA_OR_USAGE,
        NAME
    }

    private final TlsSettings settings;
    private final ClusterId cluster;
    private final NodeId node;
    private final @Nullable Address address;
    private volatile TlsCredentials current;
    private String lastRejection = "";
    private Instant nextRejectionWarning = Instant.MIN;
    private Instant nextExpiryWarning = Instant.MIN;

    /** @param address this node's entry in the peer list, or null if it has none */
    CertificateReloader(TlsSettings settings, ClusterId cluster, NodeId node, @Nullable Address address) {
        this.settings = settings;
        this.cluster = cluster;
        this.node = node;
        this.address = address;
        this.current = settings.credentials();
    }

    TlsCredentials current() {
        return current;
    }

    /** Logs the validity and the defects of the current credentials. */
    void report() {
        LOG.info(
                "{}: TLS between members is {}; loaded {}, valid until {}, and {}",
                node,
                settings.mode().name().toLowerCase(Locale.ROOT),
                settings.files().certificate(),
                current.expiry(),
                settings.files().trustedCas());
        defectsOf(current).values().forEach(defect -> LOG.warn("{}: peers may refuse this node: {}", node, defect));
        warnOfExpiry();
    }

    /** Reads the files. If they changed and are usable, new connections use them. */
    void reload() {
        try {
            TlsCredentials loaded = TlsCredentials.load(settings.files(), settings.clock());
            if (!loaded.hasSameContent(current)) {
                requireNoNewDefect(loaded);
                current = loaded;
                nextExpiryWarning = Instant.MIN;
                report();
            }
            lastRejection = "";
        } catch (IOException unusable) {
            warnOfRejection(String.valueOf(unusable.getMessage()));
        } catch (RuntimeException | OutOfMemoryError unexpected) { // an uncaught failure would end all later reloads
            warnOfRejection(settings.files() + " cannot be used: " + unexpected);
        }
        warnOfExpiry();
    }

    private void requireNoNewDefect(TlsCredentials loaded) throws IOException {
        Map<Defect, String> currentDefects = defectsOf(current);
        if (currentDefects.containsKey(Defect.DATES)) {
            return; // no peer accepts the current certificate, so the new files cannot be worse
        }
        Map<Defect, String> defects = defectsOf(loaded);
        defects.keySet().removeAll(currentDefects.keySet());
        if (!defects.isEmpty()) {
            throw new IOException(String.join("; ", defects.values()));
        }
    }

    private Map<Defect, String> defectsOf(TlsCredentials credentials) {
        Path file = settings.files().certificate();
        Map<Defect, String> defects = new EnumMap<>(Defect.class);
        try {
            credentials.trust().checkDates(credentials.certificate());
        } catch (CertificateException invalid) {
            defects.put(Defect.DATES, file + ": " + FailureText.of(invalid));
            return defects;
        }
        try {
            CertificateNames names = CertificateNames.of(credentials.certificate());
            if (!mayNameThisNode(names)) {
                defects.put(
                        Defect.NAME,
                        file + " names " + names.describe(cluster) + ", not " + CertificateNames.uriOf(cluster, node));
            }
            X509Certificate[] chain = credentials.chain().toArray(X509Certificate[]::new);
            credentials.trust().checkServerTrusted(chain, MemberTrust.AUTH_TYPE);
            credentials.trust().checkClientTrusted(chain, MemberTrust.AUTH_TYPE);
        } catch (CertificateException invalid) {
            defects.put(
                    Defect.CA_OR_USAGE,
                    file + ", checked against " + settings.files().trustedCas() + ": " + FailureText.of(invalid));
        }
        return defects;
    }

    /**
     * Returns whether peers may accept these names for this node. Without its own entry in the peer list, the node does
     * not know which host its peers expect. Any host name or IP address then passes.
     */
    private boolean mayNameThisNode(CertificateNames names) {
        if (address == null && names.paxosUris().isEmpty()) {
            return !names.dnsNames().isEmpty() || !names.ipAddresses().isEmpty();
        }
        return names.matches(cluster, node, address);
    }

    private void warnOfRejection(String reason) {
        Instant now = settings.clock().instant();
        if (!reason.equals(lastRejection) || !now.isBefore(nextRejectionWarning)) {
            lastRejection = reason;
            nextRejectionWarning = now.plus(WARNING_INTERVAL);
            LOG.warn("{}: kept the old certificate: {}", node, reason);
        }
    }

    private void warnOfExpiry() {
        Instant now = settings.clock().instant();
        Duration timeLeft = Duration.between(now, current.expiry());
        if (timeLeft.compareTo(EXPIRY_WARNING_LEAD_TIME) > 0 || now.isBefore(nextExpiryWarning)) {
            return;
        }
        nextExpiryWarning = now.plus(WARNING_INTERVAL);
        X509Certificate expiring = current.firstToExpire();
        boolean isCa = !expiring.equals(current.certificate());
        String state = timeLeft.isNegative()
                ? "expired at " + current.expiry() + (isCa ? "" : ", and peers refuse new connections")
                : timeLeft.toDays() < 2
                        ? "expires at " + current.expiry()
                        : "expires in " + timeLeft.toDays() + " days";
        TlsFiles files = settings.files();
        String owner = isCa
                ? "of the CA "
                        + FailureText.printable(
                                expiring.getSubjectX500Principal().getName()) + " "
                : "";
        LOG.warn(
                "{}: the certificate {}; replace {} and {}",
                node,
                owner + state,
                files.certificate(),
                isCa ? files.trustedCas() : files.privateKey());
    }
}
