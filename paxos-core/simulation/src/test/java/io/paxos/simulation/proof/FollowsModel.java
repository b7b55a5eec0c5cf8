// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.proof;

import io.paxos.build.Effort;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.node.driver.EffectExecutor.StepObserver;
import io.paxos.internal.protocol.Effects;
import io.paxos.internal.protocol.Event;
import io.paxos.internal.simulation.Simulator;
import io.paxos.internal.simulation.property.Property;
import io.paxos.internal.simulation.trace.TraceEvent;
import io.paxos.internal.simulation.trace.TraceEvent.Kind;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks the {@link Conformance} of a simulated log, under all faults. A directory that is rolled back violates it.
 * It does not see the new clusters that a run restores from its backups, because their logs are not empty at first.
 */
public class FollowsModel implements Property, StepObserver {

    private final Map<NodeId, MemberId> members = new HashMap<>();
    private @Nullable Conformance run;
    private @Nullable String violation;
    private long steps;
    private long violatingStep;

    public static Simulator<?, ?, ?> addTo(Simulator<?, ?, ?> simulation) {
        return simulation.alsoJudging(() -> List.of(new FollowsModel()));
    }

    /** Adds the check in {@code -Pthorough}. {@code -Dsimulation.model=true} or {@code =false} overrides that. */
    public static Simulator<?, ?, ?> addIfSelected(Simulator<?, ?, ?> simulation) {
        String isSelected = System.getProperty("simulation.model", String.valueOf(Effort.isThorough()));
        return Boolean.parseBoolean(isSelected) ? addTo(simulation) : simulation;
    }

    @Override
    public Set<Kind> watches() {
        return EnumSet.of(Kind.RUN_BEGAN, Kind.STARTED, Kind.FORCED, Kind.MESSAGE_SENT, Kind.MEASURED, Kind.RUN_ENDED);
    }

    @Override
    public void onStep(MemberId member, Event event, Effects effects) {
        steps++;
        check(() -> run.onStep(member, event, effects));
    }

    /** Also reports a violation in a step since the last event. */
    @Override
    public @Nullable String observe(TraceEvent event) {
        if (event instanceof TraceEvent.MessageSent sent) {
            check(() -> run.onSent(members.get(sent.from()), sent.message()));
        } else if (event instanceof TraceEvent.Forced forced) {
            check(() -> run.onForced(forced.member(), forced.records()));
        } else if (event instanceof TraceEvent.Started started) {
            members.put(started.member().node(), started.member());
            check(() -> run.onStart(started.remembered()));
        } else if (event instanceof TraceEvent.RunBegan began) {
            check(() -> run = new Conformance(MembershipHistory.founded(began.membership())));
        }
        return violation;
    }

    private void check(Runnable translation) {
        try {
            if (violation == null) {
                translation.run();
            }
        } catch (ModelViolation broken) {
            violation = broken.getMessage() + " in step " + steps;
            violatingStep = steps;
        }
    }

    public @Nullable String violation() {
        return violation;
    }

    /** Counts the steps of all replicas. */
    public long stepsSinceViolation() {
        return steps - violatingStep;
    }

    Set<String> takenActions() {
        return run.state.takenActions();
    }
}
