// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.machine.jvm;

import io.paxos.internal.simulation.machine.MachineCallException;
import io.paxos.internal.simulation.machine.MachineOutputs;
import io.paxos.internal.simulation.machine.MachineOutputs.Source;
import io.paxos.internal.simulation.machine.jvm.OtherJvmMain.ReplayResult;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Compares the outputs of new JVMs with those of the first one, and decides which JVM to start next.
 *
 * <p>Any difference in behavior is a bug. Snapshots need more care: one of {@code Map.copyOf(state)} has another order
 * in each JVM, and restores correctly. Snapshots therefore prove a bug only if their bytes differ in more than order,
 * and if JVMs with the first one's environment never show such a difference.
 */
final class JvmComparison {

    private static final List<JvmEnvironment> ENVIRONMENTS = List.of(JvmEnvironment.values());
    private static final int JVMS_MAX = 16;

    /** With fewer JVMs, they could agree by chance although there is evidence of a difference. */
    private static final int JVMS_ON_SUSPICION_MIN = 8;

    /** The variety of hash orders in a group of JVMs. */
    private static final class OrderCoverage {
        private final Set<String> orders = new HashSet<>();
        private int jvms;

        /** Returns whether each collection of {@link OtherJvmMain#probeOrders} has appeared in both orders. */
        boolean isSufficient(int jvmsMin) {
            return jvms >= JVMS_MAX
                    || (jvms >= jvmsMin
                            && orders.size() == 2 * OtherJvmMain.probeOrders().size());
        }

        void add(ReplayResult result) {
            orders.addAll(result.probeOrders());
            jvms++;
        }
    }

    private final ReplayResult first;
    private final boolean comparesSnapshots;

    /** How the caller's JVM differs from the first new one, or null. */
    final @Nullable String localDifference;

    private final OrderCoverage allJvms = new OrderCoverage();
    private final OrderCoverage baselineJvms = new OrderCoverage();
    private @Nullable String behaviorDifference;
    private @Nullable String snapshotDifference;
    private @Nullable String contentDifference;
    private boolean contentVariesInBaseline;

    /** @param firstJvm the results of a JVM with {@link JvmEnvironment#BASELINE} */
    JvmComparison(MachineOutputs localOutputs, List<ReplayResult> firstJvm, boolean comparesSnapshots) {
        this.first = firstJvm.get(0);
        this.comparesSnapshots = comparesSnapshots;
        this.localDifference = localOutputs.differenceInBehavior(first.outputs());
        // The caller's hash orders count as covered only if they change none of the compared outputs.
        if (localDifference == null
                && (!comparesSnapshots || localOutputs.difference(first.outputs(), Source.SNAPSHOT) == null)) {
            allJvms.orders.addAll(OtherJvmMain.probeOrders());
        }
        add(JvmEnvironment.BASELINE, firstJvm);
    }

    /** Returns the environment of the next JVM, or null if the comparison is complete. */
    @Nullable
    JvmEnvironment nextEnvironment() {
        if (behaviorDifference != null) {
            return null;
        }
        if (!allJvms.isSufficient(localDifference == null ? ENVIRONMENTS.size() : JVMS_ON_SUSPICION_MIN)) {
            return ENVIRONMENTS.get(allJvms.jvms % ENVIRONMENTS.size());
        }
        return bug() == null || baselineJvms.isSufficient(JVMS_ON_SUSPICION_MIN) ? null : JvmEnvironment.BASELINE;
    }

    void add(JvmEnvironment environment, List<ReplayResult> results) {
        allJvms.add(results.get(0));
        if (environment == JvmEnvironment.BASELINE) {
            baselineJvms.add(results.get(0));
        }
        for (ReplayResult result : results) {
            compare(environment, first.outputs(), result.outputs());
        }
        compare(environment, first.variantOutputs(), results.get(0).variantOutputs());
    }

    /** Records that a call failed in a JVM, although it succeeded in the first one. */
    void addFailure(JvmEnvironment environment, MachineCallException failure) {
        behaviorDifference = describe("were given the same commands, and in only the second, " + failure, environment);
    }

    private void compare(JvmEnvironment environment, MachineOutputs expected, MachineOutputs actual) {
        if (behaviorDifference == null) {
            behaviorDifference = describe(expected.differenceInBehavior(actual), environment);
        }
        if (!comparesSnapshots) {
            return;
        }
        if (snapshotDifference == null) {
            snapshotDifference = expected.difference(actual, Source.SNAPSHOT);
        }
        String content = expected.differenceBeyondOrder(actual, Source.SNAPSHOT);
        if (environment == JvmEnvironment.BASELINE) {
            contentVariesInBaseline |= content != null;
        } else if (contentDifference == null) {
            contentDifference = describe(content, environment);
        }
    }

    private static @Nullable String describe(@Nullable String difference, JvmEnvironment environment) {
        return difference == null || environment == JvmEnvironment.BASELINE
                ? difference
                : difference + " | the first ran with " + JvmEnvironment.BASELINE.describe() + "; the second with "
                        + environment.describe();
    }

    /** Describes the difference that proves a bug, or returns null. */
    @Nullable
    String bug() {
        return behaviorDifference != null || contentVariesInBaseline ? behaviorDifference : contentDifference;
    }

    /** Describes the first difference between snapshots, or returns null. */
    @Nullable
    String snapshotDifference() {
        return snapshotDifference;
    }
}
