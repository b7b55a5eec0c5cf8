// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.runtime;

import io.paxos.PaxosNode;
import io.paxos.internal.facade.RunningServers;
import io.paxos.internal.node.callback.CallbackDispatcher;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The threads that build indexes and delete dropped ones. A job that fails is tried again until it succeeds, and the
 * health reports it meanwhile. Thread-safe.
 */
public final class BackgroundJobs {
    private static final long RETRY_SECONDS = 10;

    private static final class Job {
        final Semaphore retry = new Semaphore(0);

        /** The end of the attempt that runs, or of the next one. */
        CompletableFuture<Boolean> attempt = new CompletableFuture<>();

        boolean hasFailed;
    }

    private final PaxosNode node;

    // Guarded by this object's monitor.
    private final Map<String, Job> jobs = new TreeMap<>();
    private boolean isStopped;

    BackgroundJobs(PaxosNode node) {
        this.node = node;
    }

    /** Starts a job, unless one with this name runs, or a member may still run library 0.6.0. Never blocks. */
    public synchronized void start(String name, Runnable work) {
        if (!isStopped && !jobs.containsKey(name) && RunningServers.of(node).usesNewFormats()) {
            var job = new Job();
            var thread = new Thread(() -> run(name, job, work), "paxos-" + node.node() + "-tables-job");
            thread.setDaemon(true);
            thread.start();
            jobs.put(name, job);
        }
    }

    /**
     * Starts a job, or tries a failed one again at once. Then waits for the end of that attempt.
     *
     * @throws ExecutionException with the failure of the attempt
     */
    public void await(String name, Runnable work, long timeoutNanos)
            throws InterruptedException, ExecutionException, TimeoutException {
        CompletableFuture<Boolean> attempt;
        synchronized (this) {
            start(name, work);
            Job job = jobs.get(name);
            if (job == null) {
                return;
            }
            job.retry.release();
            attempt = job.attempt;
        }
        CallbackDispatcher.beforeBlocking();
        attempt.get(timeoutNanos, TimeUnit.NANOSECONDS);
    }

    private void run(String name, Job job, Runnable work) {
        while (true) {
            try {
                work.run();
                break;
            } catch (Throwable thrown) {
                if (!onFailure(job, thrown) || !awaitRetry(job)) {
                    break;
                }
            }
        }
        synchronized (this) {
            jobs.remove(name);
            job.attempt.complete(true);
        }
    }

    /** Returns whether the job continues. */
    private synchronized boolean onFailure(Job job, Throwable thrown) {
        job.hasFailed = true;
        job.retry.drainPermits();
        job.attempt.completeExceptionally(thrown);
        job.attempt = new CompletableFuture<>();
        return !isStopped;
    }

    private static boolean awaitRetry(Job job) {
        try {
            var _ = job.retry.tryAcquire(RETRY_SECONDS, TimeUnit.SECONDS);
            return true;
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    synchronized void stop() {
        isStopped = true;
        jobs.values().forEach(job -> job.retry.release());
    }

    /** The health is open to all, so it lacks the failure's text, which names rows. */
    synchronized List<String> problems() {
        return jobs.entrySet().stream()
                .filter(job -> job.getValue().hasFailed)
                .map(job -> job.getKey() + " has failed, and is tried again; Tables.check throws the cause")
                .toList();
    }
}
