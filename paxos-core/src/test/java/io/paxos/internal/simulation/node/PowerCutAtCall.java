// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.node;

import io.paxos.internal.simulation.world.SimulatedDisk;

/**
 * Cuts a node's power at a selected disk call during snapshot work, for example at the second call of the first
 * {@link CrashPoint.Step#WRITE}. Tests use it to try every such point.
 */
final class PowerCutAtCall implements CrashPoint {

    private final Step step;
    private final int call;
    private int stepsLeft;
    private boolean inSelectedStep;
    private boolean stepOccurred;
    private boolean callReached;

    /**
     * @param occurrence selects the n-th step of that kind, from 1
     * @param call the disk call within that step, from 1
     */
    PowerCutAtCall(Step step, int occurrence, int call) {
        this.step = step;
        this.stepsLeft = occurrence;
        this.call = call;
    }

    /** Begins a step. If it is the selected one, schedules the power cut on the disk. */
    @Override
    public void beginStep(Step current, SimulatedDisk disk) {
        inSelectedStep = current == step && --stepsLeft == 0;
        if (inSelectedStep) {
            stepOccurred = true;
            disk.losePowerAtCall(call);
        }
    }

    /** Ends a step, and returns whether the node must crash. */
    @Override
    public boolean endStep(SimulatedDisk disk) {
        boolean mustCrash = inSelectedStep;
        callReached |= inSelectedStep && disk.isPowerCut();
        inSelectedStep = false;
        return mustCrash;
    }

    /** Returns whether the selected step occurred. */
    boolean hasStepOccurred() {
        return stepOccurred;
    }

    /** Returns whether the step made enough disk calls to reach the selected call. */
    boolean wasCallReached() {
        return callReached;
    }
}
