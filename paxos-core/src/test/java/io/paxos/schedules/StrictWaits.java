// SPDX-License-Identifier: Apache-2.0
package io.paxos.schedules;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Replaces {@code LockSupport}, {@code ReentrantLock} and {@code Condition} under {@link Schedules}. Lincheck lets a
 * parked thread return at once, which hides lost wake-ups and wastes schedules. These waits use monitors instead.
 */
public final class StrictWaits {
    /** Lincheck does not see {@code wait} and {@code notifyAll} if the declared type is an interface. */
    private static final ArrayList<Thread> UNPARKED = new ArrayList<>();

    private static boolean hasTimedOut;

    private StrictWaits() {}

    public static void parkNanos(Object blocker, long nanos) throws InterruptedException {
        parkNanos(nanos);
    }

    public static void parkNanos(long nanos) throws InterruptedException {
        synchronized (UNPARKED) {
            while (!UNPARKED.remove(Thread.currentThread()) && !hasTimedOut) {
                UNPARKED.wait();
            }
        }
    }

    public static void unpark(@Nullable Thread thread) {
        synchronized (UNPARKED) {
            if (thread != null && !UNPARKED.contains(thread)) {
                UNPARKED.add(thread);
                UNPARKED.notifyAll();
            }
        }
    }

    /** Sets whether {@code parkNanos} returns at once, and drops all permits. */
    public static void setTimedOut(boolean value) {
        synchronized (UNPARKED) {
            hasTimedOut = value;
            UNPARKED.clear();
            UNPARKED.notifyAll();
        }
    }

    /** A reentrant lock. */
    public static final class StrictLock {
        private @Nullable Thread owner;
        private int holds;

        public synchronized void lock() throws InterruptedException {
            while (!tryLock()) {
                wait();
            }
        }

        public synchronized boolean tryLock() {
            if (owner != null && !isHeldByCurrentThread()) {
                return false;
            }
            owner = Thread.currentThread();
            holds++;
            return true;
        }

        public synchronized void unlock() {
            if (--holds == 0) {
                owner = null;
                notifyAll();
            }
        }

        public boolean isHeldByCurrentThread() {
            return Thread.currentThread().equals(owner);
        }

        public StrictCondition newCondition() {
            List<Thread> waiting = new ArrayList<>();
            return new StrictCondition() {
                @Override
                public long awaitNanos(long nanos) throws InterruptedException {
                    awaitSignal(waiting);
                    return nanos;
                }

                @Override
                public void signal() {
                    if (!waiting.isEmpty()) {
                        waiting.remove(0); // The caller's unlock notifies the thread.
                    }
                }
            };
        }

        private synchronized void awaitSignal(List<Thread> waiting) throws InterruptedException {
            waiting.add(Thread.currentThread());
            unlock();
            while (owner != null || waiting.contains(Thread.currentThread())) {
                wait();
            }
            lock();
        }
    }

    /** A condition that never times out. The caller holds the lock exactly once. */
    public interface StrictCondition {
        long awaitNanos(long nanos) throws InterruptedException;

        void signal();
    }
}
