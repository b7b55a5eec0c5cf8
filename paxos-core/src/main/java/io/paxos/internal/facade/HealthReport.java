// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade;

import io.paxos.NodeHealth;
import io.paxos.internal.base.health.Problem;
import io.paxos.internal.base.health.ProblemCode;
import java.util.List;

/** The health of a node or host, with the code of each reason. */
public record HealthReport(boolean isLive, boolean isReady, List<Problem> problems) implements NodeHealth {
    public HealthReport {
        problems = List.copyOf(problems);
    }

    /** Accepts the health of a wrapper too. Its reasons get the code {@code other}, because their codes are unknown. */
    public static HealthReport of(NodeHealth health) {
        return health instanceof HealthReport own
                ? own
                : new HealthReport(health.isLive(), health.isReady(), ProblemCode.OTHER.problems(health.reasons()));
    }

    @Override
    public List<String> reasons() {
        return Problem.texts(problems);
    }

    @Override
    public List<String> codes() {
        return problems.stream().map(each -> each.code().label()).distinct().toList();
    }

    @Override
    public String toString() {
        return (isLive ? "live" : "dead")
                + (isReady ? ", ready" : ", not ready")
                + (problems.isEmpty() ? "" : ": ")
                + String.join("; ", reasons());
    }
}
