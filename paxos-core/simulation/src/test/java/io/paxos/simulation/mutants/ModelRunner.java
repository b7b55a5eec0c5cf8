// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.mutants;

import io.paxos.internal.simulation.trace.TraceEvent;
import io.paxos.simulation.proof.FollowsModel;
import java.util.List;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** Runs a seed until another check than the model fails. The use of JDK types follows {@link SeedRunner}. */
final class ModelRunner implements BiFunction<Long, String, String[]> {

    /** Returns the model's violated rule and the steps that followed it, or nothing. */
    @Override
    public String[] apply(Long seed, String runKind) {
        FollowsModel model = new FollowsModel() {
            @Override
            public @Nullable String observe(TraceEvent event) {
                var _ = super.observe(event);
                return null;
            }
        };
        SeedRunner.simulationOf(RunKind.valueOf(runKind))
                .alsoJudging(() -> List.of(model))
                .run(seed);
        String violation = model.violation();
        return violation == null
                ? new String[0]
                : new String[] {violation.split(" ", 2)[0], String.valueOf(model.stepsSinceViolation())};
    }
}
