// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.explore;

import java.util.Map;
import java.util.function.Function;

/** Explores a {@link ChangePlan} by its name. The result and the use of JDK types follow {@link ExplorationRunner}. */
public final class ChangeRunner implements Function<String, String[]> {
    private static final int STATES_MAX = 400_000;
    private static final Map<String, ChangePlan> PLANS = Map.of(
            "reversal", ChangePlan.REVERSAL,
            "missed reversal", ChangePlan.MISSED_REVERSAL,
            "missed reversal with snapshot", ChangePlan.MISSED_REVERSAL_WITH_SNAPSHOT);

    /** Called by reflection. */
    public ChangeRunner() {}

    /** Also checks the proved model. */
    public static final class WithProvedModel implements Function<String, String[]> {
        @Override
        public String[] apply(String plan) {
            var model = new CompletionModel(PLANS.get(plan));
            return ExplorationRunner.linesOf(new Explorer<>(model)
                    .withProvedModel(model.initialHistory())
                    .run(Bounds.states(STATES_MAX)));
        }
    }

    @Override
    public String[] apply(String plan) {
        Model<?, ?, ?> model = switch (plan) {
            case "witness stays" -> new WitnessModel(ChangePlan.WITNESS_STAYS, 2);
            case "witness joins" -> new WitnessModel(ChangePlan.WITNESS_JOINS, 0);
            case "witness leaves" -> new WitnessModel(ChangePlan.WITNESS_LEAVES, 1);
            default -> new CompletionModel(PLANS.get(plan));
        };
        return ExplorationRunner.linesOf(new Explorer<>(model).run(Bounds.states(STATES_MAX)));
    }
}
