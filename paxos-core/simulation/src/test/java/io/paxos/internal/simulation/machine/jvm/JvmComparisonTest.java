// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.machine.jvm;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.Snapshot;
import io.paxos.StateMachine;
import io.paxos.internal.simulation.machine.MachineOutputs;
import io.paxos.internal.simulation.machine.ScriptedCommand;
import io.paxos.internal.simulation.machine.jvm.OtherJvmMain.ReplayResult;
import io.paxos.model.Entry;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Test;

/** Runs the comparison on invented JVMs, which differ only in their snapshots. */
class JvmComparisonTest {

    private final List<JvmEnvironment> started = new ArrayList<>();

    @Test
    void equalJvmsPassAfterEachEnvironmentRanOnce() {
        JvmComparison comparison = compare((environment, number) -> "same");

        assertNull(comparison.bug());
        assertNull(comparison.snapshotDifference());
        assertEquals(List.of(JvmEnvironment.values()), started);
    }

    @Test
    void anotherOrderIsNoBug() {
        JvmComparison comparison = compare((environment, number) -> number % 2 == 0 ? "ab" : "ba");

        assertNull(comparison.bug());
        assertNotNull(comparison.snapshotDifference());
    }

    @Test
    void contentThatFollowsTheEnvironmentIsABug() {
        JvmComparison comparison = compare((environment, number) -> environment.name());

        assertTrue(comparison.bug().contains("the second with locale tr-TR"), comparison.bug());
        assertEquals(8, started.stream().filter(JvmEnvironment.BASELINE::equals).count());
    }

    /** A compressed snapshot can change its content with the hash order. */
    @Test
    void contentThatAlsoVariesInOneEnvironmentIsNoBug() {
        JvmComparison comparison = compare((environment, number) -> number == 2 || number == 6 ? "x" : "y");

        assertNull(comparison.bug());
        assertNotNull(comparison.snapshotDifference());
    }

    /** All new JVMs happen to have the opposite order of the caller's. */
    @Test
    void searchContinuesIfOnlyTheCallersSnapshotHasAnotherOrder() {
        List<ReplayResult> callers = start(JvmEnvironment.BASELINE, (environment, number) -> "ab");
        List<ReplayResult> reversed = start(JvmEnvironment.BASELINE, (environment, number) -> "ba");
        JvmComparison comparison = new JvmComparison(callers.get(0).outputs(), reversed, true);
        comparison.add(JvmEnvironment.TURKISH, reversed);
        comparison.add(JvmEnvironment.THAI, reversed);

        assertEquals(JvmEnvironment.BASELINE, comparison.nextEnvironment());
    }

    private JvmComparison compare(BiFunction<JvmEnvironment, Integer, String> snapshots) {
        List<ReplayResult> first = start(JvmEnvironment.BASELINE, snapshots);
        JvmComparison comparison = new JvmComparison(first.get(0).outputs(), first, true);
        for (JvmEnvironment next = comparison.nextEnvironment(); next != null; next = comparison.nextEnvironment()) {
            comparison.add(next, start(next, snapshots));
        }
        return comparison;
    }

    private List<ReplayResult> start(
            JvmEnvironment environment, BiFunction<JvmEnvironment, Integer, String> snapshots) {
        started.add(environment);
        String text = snapshots.apply(environment, started.size());
        StateMachine machine = new StateMachine() {
            @Override
            public byte[] apply(Entry entry) {
                return new byte[0];
            }

            @Override
            public Snapshot snapshot() {
                return out -> out.writeBytes(text);
            }
        };
        MachineOutputs outputs = MachineOutputs.ofAllMethods(
                OtherJvmMain.guard(machine, () -> {}),
                List.of(new ScriptedCommand(100, "any", new byte[0], true, false)));
        String suffix = started.size() % 2 == 0 ? " reversed" : "";
        List<String> orders =
                OtherJvmMain.probeOrders().stream().map(order -> order + suffix).toList();
        return List.of(new ReplayResult(outputs, new MachineOutputs(), orders));
    }
}
