// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime;

import java.util.concurrent.TimeUnit;

/** Runs a task on a thread of its own. */
final class DedicatedThread implements TaskRunner {
    private final Thread thread;

    /** @param activity names the task in the reason for a stop */
    DedicatedThread(String threadName, String activity, SerialTask task, StopSignal stop) {
        thread = new LibraryThread(() -> run(activity, task, stop), threadName);
    }

    /** Runs the task to its end on the calling thread. */
    static void run(String activity, SerialTask task, StopSignal stop) {
        try {
            for (long waitNanos = task.begin(); waitNanos != SerialTask.DONE && !stop.isRequested(); ) {
                task.queue().await(waitNanos);
                waitNanos = stop.isRequested() ? SerialTask.DONE : task.runOnce();
            }
        } catch (Throwable thrown) { // Even a wait allocates, so it fails if the heap is exhausted.
            stop.fail(activity, thrown);
        }
        try {
            task.finish();
        } catch (Throwable thrown) {
            stop.fail(activity, thrown);
        }
    }

    @Override
    public void start() {
        thread.start();
    }

    @Override
    public boolean isStarted() {
        return thread.getState() != Thread.State.NEW;
    }

    @Override
    public boolean isRunningOnCurrentThread() {
        return thread.equals(Thread.currentThread());
    }

    @Override
    public boolean awaitEnd(long nanos) throws InterruptedException {
        TimeUnit.NANOSECONDS.timedJoin(thread, nanos);
        return !thread.isAlive();
    }
}
