// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime;

/** Runs a {@link SerialTask} until the node stops. If the task throws, the node stops. */
public interface TaskRunner {
    void start();

    boolean isStarted();

    boolean isRunningOnCurrentThread();

    /** Returns whether the task has ended within this time, or was never started. */
    boolean awaitEnd(long nanos) throws InterruptedException;
}
