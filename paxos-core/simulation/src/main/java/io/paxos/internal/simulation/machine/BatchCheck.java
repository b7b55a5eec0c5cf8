// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.machine;

/** Checks that the results and digests of a machine on disk do not depend on where its batches end. */
public final class BatchCheck {

    private static final int[] BATCH_SIZES = {2, 7, CommandScript.COMMANDS};

    private BatchCheck() {}

    /** Passes for a machine in memory. Leaves other causes of differences to {@link DeterminismCheck}. */
    public static void run(CheckSubject<?> subject, CommandScript<?> script) {
        if (!subject.isOnDisk()) {
            return;
        }
        MachineOutputs single = outputsOf(subject, script, 1);
        for (int batchSize : BATCH_SIZES) {
            String difference = single.differenceInBehavior(outputsOf(subject, script, batchSize));
            // The repetition rules out clocks and randomness.
            if (difference != null && single.differenceInBehavior(outputsOf(subject, script, 1)) == null) {
                throw subject.failure(
                        "outputs depend on batch boundaries: instances with batches of 1 and " + batchSize
                                + " commands " + difference,
                        "apply and digest must see the open transaction, and neither commit nor its metadata may"
                                + " change what they return");
            }
        }
    }

    private static MachineOutputs outputsOf(CheckSubject<?> subject, CommandScript<?> script, int batchSize) {
        return MachineOutputs.ofCommands(subject.newMachineWithBatches(batchSize), script.commands());
    }
}
