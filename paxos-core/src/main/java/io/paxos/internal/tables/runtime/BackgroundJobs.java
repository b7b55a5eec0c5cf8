// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.runtime;

import io.paxos.PaxosException;
import io.paxos.internal.node.callback.CallbackDispatcher;
import io.paxos.internal.tables.state.TableUsage;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The threads that build indexes and delete dropped ones. A job that fails is tried again until it succeeds, and the
 * health reports it meanwhile. Thread-safe.
 */
public final class BackgroundJobs {
    private static final long RETRY_MILLIS = 10_000;

    /** Ends the attempt of a job that would use the last part of the quota. */
    public static final class PausedForSpace extends RuntimeException {
        private static final long serialVersionUID = 1L;

        public PausedForSpace() {
            super("is paused while the tables use " + BudgetReporter.WARNING_PERCENT
                    + " % of their quota; delete rows, or raise the heap or bytesMax");
        }
    }

    /** All that can end a lasting failure. An attempt writes a slot, so an idle service repeats none. */
    record JobInputs(long changeVersion, long bytes, long quotaBytes) {
        static final JobInputs UNKNOWN = new JobInputs(-1, -1, -1);

        static JobInputs of(long changeVersion, TableUsage usage) {
            return new JobInputs(changeVersion, usage.bytes(), usage.budgets().quotaBytes());
        }
    }

    private static final class Job {
        final Semaphore retry = new Semaphore(0);

        /** The end of the attempt that runs, or of the next one. */
        CompletableFuture<Boolean> attempt = new CompletableFuture<>();

        @Nullable
        Throwable failure;

        boolean isUrgent;
    }

    private final String owner;
    private final BooleanSupplier hasSwitched;
    private final Supplier<JobInputs> inputs;
    private final long retryMillis;

    // Guarded by this object's monitor.
    private final Map<String, Job> jobs = new TreeMap<>();
    private boolean isStopped;

    BackgroundJobs(String owner, BooleanSupplier hasSwitched, Supplier<JobInputs> inputs) {
        this(owner, hasSwitched, inputs, RETRY_MILLIS);
    }

    BackgroundJobs(String owner, BooleanSupplier hasSwitched, Supplier<JobInputs> inputs, long retryMillis) {
        this.owner = owner;
        this.hasSwitched = hasSwitched;
        this.inputs = inputs;
        this.retryMillis = retryMillis;
    }

    /** Starts a job, unless one with this name runs, or a member may still run library 0.6.0. Never blocks. */
    public synchronized void start(String name, Runnable work) {
        if (!isStopped && !jobs.containsKey(name) && hasSwitched.getAsBoolean()) {
            var job = new Job();
            var thread = new Thread(() -> run(name, job, work), "paxos-" + owner + "-tables-job");
            thread.setDaemon(true);
            thread.start();
            jobs.put(name, job);
        }
    }

    /** Like {@link #start}, for a job that holds up a call of the application. */
    public synchronized void hurry(String name, Runnable work) {
        start(name, work);
        Job job = jobs.get(name);
        if (job != null) {
            job.isUrgent = true;
        }
    }

    /** Returns whether the running job with this name has held up a call. */
    public synchronized boolean isUrgent(String name) {
        Job job = jobs.get(name);
        return job != null && job.isUrgent;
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
            JobInputs tried = inputs.get();
            try {
                work.run();
                break;
            } catch (Throwable thrown) {
                if (!onFailure(job, thrown) || !awaitRetry(job, thrown, tried)) {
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
        job.failure = thrown;
        job.retry.drainPermits();
        job.attempt.completeExceptionally(thrown);
        job.attempt = new CompletableFuture<>();
        return !isStopped;
    }

    private boolean awaitRetry(Job job, Throwable thrown, JobInputs tried) {
        boolean isTransient = thrown instanceof PaxosException known && known.isTransient();
        try {
            boolean isDue = false;
            while (!isDue) {
                isDue = job.retry.tryAcquire(retryMillis, TimeUnit.MILLISECONDS)
                        || isTransient
                        || !tried.equals(inputs.get());
            }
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
                .filter(job -> job.getValue().failure != null)
                .map(job -> job.getValue().failure instanceof PausedForSpace paused
                        ? job.getKey() + " " + paused.getMessage()
                        : job.getKey() + " has failed, and is tried again; Tables.check throws the cause")
                .toList();
    }
}
