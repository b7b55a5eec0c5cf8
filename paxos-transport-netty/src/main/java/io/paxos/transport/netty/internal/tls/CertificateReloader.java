// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.tls;

import io.paxos.internal.base.log.Loggers;
import io.paxos.internal.transport.RestartHazard;
import io.paxos.transport.netty.CredentialSource;
import io.paxos.transport.netty.internal.connect.FailureText;
import io.paxos.transport.netty.internal.tls.CertificateRules.Defect;
import java.io.IOException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;

/**
 * Holds a port's credentials for new connections, replaces them when the files change, and warns before they expire.
 *
 * <p>A reload rejects files that would introduce a new {@link Defect}. At startup, a defect only causes a warning, so
 * that the operator can correct the files without a restart.
 *
 * <p>Any thread may call {@link #current} and {@link #problems}. One thread at a time calls the other methods.
 */
public final class CertificateReloader {
    /** The default time between two reads of the files. */
    public static final int INTERVAL_MILLIS_DEFAULT = 60_000;

    private static final Logger LOG = Loggers.of(CertificateReloader.class);

    private static final Duration EXPIRY_WARNING_LEAD_TIME = Duration.ofDays(14);
    private static final Duration WARNING_INTERVAL = Duration.ofDays(1);

    private final String owner;
    private final String state;
    private final CertificateRules rules;
    private final InstantSource clock;
    private final CredentialSource source;
    private volatile TlsCredentials current;
    private volatile List<String> problems = List.of();
    private volatile String lastRejection = "";
    private Instant nextRejectionWarning = Instant.MIN;
    private Instant nextExpiryWarning = Instant.MIN;

    /**
     * Creates a reloader. The caller schedules {@link #reload}.
     *
     * @param owner begins every log line, such as "n1"
     * @param state begins the log line about loaded files, such as "TLS between members is required"
     */
    public CertificateReloader(
            String owner, String state, TlsCredentials initial, CertificateRules rules, InstantSource clock) {
        this.owner = owner;
        this.state = state;
        this.rules = rules;
        this.clock = clock;
        this.source = initial.source();
        this.current = initial;
    }

    public TlsCredentials current() {
        return current;
    }

    /** Returns what an operator should fix, as of the last {@link #report} or {@link #reload}. */
    public List<String> problems() {
        return problems;
    }

    /** Reports rejected files, which a start would use. */
    public Set<RestartHazard> restartHazards() {
        return lastRejection.isEmpty() ? Set.of() : Set.of(RestartHazard.TLS_FILES_REJECTED);
    }

    /** Logs the validity and the defects of the current credentials. */
    public void report() {
        String cas = source.casName() == null ? "" : ", and " + source.casName() + " with " + countOfCas();
        String ofFiles = source.certificateName() + ", valid until " + current.expiry() + cas;
        LOG.info(
                "{}: {}; loaded {}", owner, state, Objects.requireNonNullElse(SecretSource.describe(current), ofFiles));
        defectsOf(current).values().forEach(defect -> LOG.warn("{}: peers may refuse this node: {}", owner, defect));
        warnOfExpiry();
        updateProblems();
    }

    /** The count shows an operator how far a replacement of the CA has come. */
    private String countOfCas() {
        return current.cas().size() == 1 ? "1 CA" : current.cas().size() + " CAs";
    }

    /** Reads the files. If they changed and are usable, new connections use them. */
    public void reload() {
        try {
            TlsCredentials loaded = TlsCredentials.load(source, clock);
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
            warnOfRejection(source + " cannot be used: " + unexpected);
        }
        warnOfExpiry();
        updateProblems();
    }

    private void requireNoNewDefect(TlsCredentials loaded) throws IOException {
        Map<Defect, String> currentDefects = defectsOf(current);
        if (currentDefects.containsKey(Defect.DATES)) {
            return; // no peer accepts the current certificate, so the new files cannot be worse
        }
        String newDefects = defectsOf(loaded).entrySet().stream()
                .filter(defect -> !currentDefects.containsKey(defect.getKey()))
                .map(Map.Entry::getValue)
                .collect(Collectors.joining("; "));
        if (!newDefects.isEmpty()) {
            throw new IOException(newDefects);
        }
    }

    private Map<Defect, String> defectsOf(TlsCredentials credentials) {
        try {
            credentials.trust().checkDates(credentials.certificate());
        } catch (CertificateException invalid) {
            return Map.of(Defect.DATES, source.certificateName() + ": " + FailureText.of(invalid));
        }
        if (isExpired(credentials) && !credentials.expiresWithTrustAnchor()) {
            return Map.of(
                    Defect.DATES,
                    source.certificateName() + ": the certificate " + holderOf(credentials) + "expired at "
                            + credentials.expiry());
        }
        return rules.defectsOf(credentials, current);
    }

    private boolean isExpired(TlsCredentials credentials) {
        return clock.instant().isAfter(credentials.expiry());
    }

    private void updateProblems() {
        List<String> found = new ArrayList<>();
        defectsOf(current).values().forEach(defect -> found.add("peers may refuse this node: " + defect));
        if (isExpired(current) && current.expiresWithTrustAnchor()) {
            found.add("the certificate " + describeExpiry());
        }
        if (!lastRejection.isEmpty()) {
            found.add("kept the old certificate: " + lastRejection);
        }
        problems = List.copyOf(found);
    }

    private void warnOfRejection(String reason) {
        Instant now = clock.instant();
        if (!reason.equals(lastRejection) || !now.isBefore(nextRejectionWarning)) {
            lastRejection = reason;
            nextRejectionWarning = now.plus(WARNING_INTERVAL);
            LOG.warn("{}: kept the old certificate: {}", owner, reason);
        }
    }

    private void warnOfExpiry() {
        Instant now = clock.instant();
        if (!now.plus(EXPIRY_WARNING_LEAD_TIME).isBefore(current.expiry()) && !now.isBefore(nextExpiryWarning)) {
            nextExpiryWarning = now.plus(WARNING_INTERVAL);
            LOG.warn("{}: the certificate {}", owner, describeExpiry());
        }
    }

    private String describeExpiry() {
        Duration timeLeft = Duration.between(clock.instant(), current.expiry());
        String when;
        if (timeLeft.isNegative()) {
            when = "expired at " + current.expiry()
                    + (current.expiresWithTrustAnchor()
                            ? ", and programs other than Java refuse it"
                            : ", and peers refuse new connections");
        } else {
            when = timeLeft.toDays() < 2
                    ? "expires at " + current.expiry()
                    : "expires in " + timeLeft.toDays() + " days";
        }
        String second =
                current.expiresWithTrustAnchor() && source.casName() != null ? source.casName() : source.keyName();
        return holderOf(current) + when + "; replace " + source.certificateName() + " and " + second;
    }

    private static String holderOf(TlsCredentials credentials) {
        if (credentials.firstToExpire().equals(credentials.certificate())) {
            return "";
        }
        String subject = credentials.firstToExpire().getSubjectX500Principal().getName();
        return "of the CA " + FailureText.printable(subject) + " ";
    }
}
