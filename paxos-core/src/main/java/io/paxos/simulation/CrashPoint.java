// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

/** Cuts a node's power at one chosen disk write within one chosen step. Tests use it to try every such point. */
final class CrashPoint {

    /** The disk operations of snapshots. */
    enum Step {
        /** The node writes a snapshot and deletes the oldest one. */
        WRITE,
        /** A transfer begins. */
        RECEIVE,
        /** A piece is stored. */
        STORE,
        /** The node forces, renames and verifies a received snapshot. */
        FINISH,
        /** The journal records a new floor and deletes segments. */
        TRIM
    }

    private final Step step;
    private final int call;
    private int stepsLeft;
    private boolean inside;
    private boolean met;
    private boolean reached;

    /**
     * @param nth the occurrence of the step, from 1
     * @param call the disk call within that step, from 1
     */
    CrashPoint(Step step, int nth, int call) {
        this.step = step;
        this.stepsLeft = nth;
        this.call = call;
    }

    /** Arms the disk if this is the chosen step. */
    void begins(Step now, SimulatedDisk disk) {
        inside = now == step && --stepsLeft == 0;
        if (inside) {
            met = true;
            disk.losePowerAtCall(call);
        }
    }

    /** Ends a step, and returns whether the node must crash. */
    boolean ends(SimulatedDisk disk) {
        boolean dies = inside;
        reached |= inside && disk.isCurrentLost();
        inside = false;
        return dies;
    }

    /** Returns whether the chosen step occurred. */
    boolean isMet() {
        return met;
    }

    /** Returns whether the step made enough calls to reach the chosen one. */
    boolean isReached() {
        return reached;
    }
}
