// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.admin;

import io.paxos.PaxosNode;
import io.paxos.transport.netty.admin.report.ServerHealth;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The values of an {@link AdminServerBuilder}.
 *
 * @param secret null if changes are off
 * @param metrics null for the built-in metrics
 */
record AdminSettings(
        String application,
        @Nullable AdminSecret secret,
        List<Supplier<List<String>>> obstacles,
        List<Supplier<List<String>>> warnings,
        List<ApplicationFigure> figures,
        Supplier<Map<String, ?>> fields,
        @Nullable Supplier<String> metrics) {

    /** Returns the health of the node and the application. Runs code of the application. */
    ServerHealth health(@Nullable PaxosNode node) {
        return ServerHealth.of(node).with(reasonsOf(obstacles), reasonsOf(warnings));
    }

    private static List<String> reasonsOf(List<Supplier<List<String>>> checks) {
        List<String> reasons = new ArrayList<>();
        for (Supplier<List<String>> check : checks) {
            try {
                reasons.addAll(List.copyOf(check.get()));
            } catch (RuntimeException thrown) {
                reasons.add("a check of the application failed: " + thrown);
            }
        }
        return reasons;
    }
}
