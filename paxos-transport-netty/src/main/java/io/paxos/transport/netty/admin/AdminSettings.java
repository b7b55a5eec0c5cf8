// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.admin;

import io.paxos.internal.base.log.Loggers;
import io.paxos.transport.netty.internal.report.ServerHealth;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The values of an {@link AdminServerBuilder}.
 *
 * @param secret null if changes are off
 * @param metrics null for the built-in metrics
 * @param failedChecks counts the exceptions of the application's checks
 */
record AdminSettings(
        String application,
        @Nullable AdminSecret secret,
        List<Supplier<List<String>>> obstacles,
        List<Supplier<List<String>>> warnings,
        List<ApplicationFigure> figures,
        Supplier<Map<String, ?>> fields,
        @Nullable Supplier<String> metrics,
        AtomicLong failedChecks) {
    private static final Logger LOG = Loggers.of(AdminServer.class);

    /** Returns the health of the node and the application. Runs code of the application. */
    ServerHealth health(@Nullable AdminSubject subject) {
        return ownHealth(subject).with(reasonsOf(obstacles), reasonsOf(warnings));
    }

    /** Returns the health without the application's checks. The subject is null while it starts. */
    static ServerHealth ownHealth(@Nullable AdminSubject subject) {
        return ServerHealth.of(subject == null ? null : subject.server());
    }

    private List<String> reasonsOf(List<Supplier<List<String>>> checks) {
        List<String> reasons = new ArrayList<>();
        for (Supplier<List<String>> check : checks) {
            try {
                reasons.addAll(List.copyOf(check.get()));
            } catch (RuntimeException thrown) {
                if (Long.bitCount(failedChecks.incrementAndGet()) == 1) { // Probes repeat the check every few seconds.
                    LOG.warn("a check of the application failed ({} so far)", failedChecks, thrown);
                }
                reasons.add("a check of the application failed: "
                        + thrown.getClass().getName());
            }
        }
        return reasons;
    }
}
