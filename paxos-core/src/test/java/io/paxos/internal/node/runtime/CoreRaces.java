// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.node.work.NodeEnvironment;
import io.paxos.model.NodeId;
import io.paxos.schedules.Schedules;

/** Races of {@link CoreLock}, {@link CoreInbox} and {@link BatchQueue}. */
public enum CoreRaces implements Runnable {
    BORROWED_THREADS_LEAVE_NO_INPUT {
        @Override
        public void run() {
            var runs = new Schedules.Runs();
            Core core = new Core(runs);
            Runnable producer = () -> core.inbox.putAndRun(driver -> {});
            Schedules.inParallel(producer, producer);
            runs.await(2);
        }
    },

    CORE_THREAD_TAKES_EACH_INPUT_AND_ENDS {
        @Override
        public void run() {
            var runs = new Schedules.Runs();
            Core core = new Core(runs);
            Schedules.inParallel(() -> DedicatedThread.run("core", core, core.stop), () -> {
                core.inbox.put(driver -> {});
                core.inbox.putAndRun(driver -> {});
                runs.await(2);
                core.stop.close();
                core.queue().close();
            });
            assertTrue(core.stop.isOrderly());
        }
    },

    NO_ITERATION_FOLLOWS_THE_LAST {
        @Override
        public void run() {
            var runs = new Schedules.Runs();
            Core core = new Core(runs);
            Schedules.inParallel(() -> core.inbox.putAndRun(driver -> {}), () -> {
                core.stop.close();
                core.finish();
            });
            assertFalse(core.hasRunAfterFinish);
        }
    };

    /** Uses the lock and the inbox as {@link CoreLoop} does, but has no ticks and only counts its inputs. */
    private static final class Core implements SerialTask {
        private static final NodeEnvironment ALONE = NodeEnvironment.alone(new NodeId(1));

        final StopSignal stop = new StopSignal();
        final CoreInbox inbox = new CoreInbox(ALONE, 1, false, stop, message -> {});
        final CoreLock lock;
        boolean isFinished;
        boolean hasRunAfterFinish;

        Core(Schedules.Runs runs) {
            CoreLock.Iteration iteration = mayWait -> {
                inbox.poll().forEach(input -> runs.runAlone());
                hasRunAfterFinish |= isFinished;
            };
            lock = new CoreLock(inbox, stop, iteration, () -> {});
            inbox.setCoreLock(lock);
        }

        @Override
        public BatchQueue<?> queue() {
            return inbox.queue();
        }

        @Override
        public long runOnce() {
            lock.runWhenFree();
            return UNTIL_WOKEN;
        }

        @Override
        public void finish() {
            lock.runAfterLastIteration(() -> isFinished = true);
        }
    }
}
