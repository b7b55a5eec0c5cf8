// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.runtime;

import io.paxos.internal.base.jvm.Pass;
import io.paxos.internal.host.HostParts;
import io.paxos.internal.host.link.HostTicks;
import io.paxos.internal.node.runtime.BatchQueue;
import io.paxos.internal.node.runtime.NodeThreads;
import io.paxos.internal.node.runtime.SerialTask;
import io.paxos.internal.node.runtime.StopSignal;
import io.paxos.schedules.Schedules;
import java.util.List;

/** Races of {@link Lane}, {@link PooledTask} and {@link RelayThread}. */
public enum HostRaces implements Runnable {
    BORROWED_LANE_LEAVES_NO_TASK {
        @Override
        public void run() {
            var runs = new Schedules.Runs();
            Lane lane = new Lane("lane", 1, runs::fail);
            Schedules.inParallel(
                    () -> {
                        Pass.ofCurrentThread().beginLending();
                        lane.execute(runs::runAlone);
                        Pass.ofCurrentThread().end();
                    },
                    () -> lane.execute(runs::runAlone));
            runs.await(2);
            lane.close();
        }
    },

    LANE_RUNS_TASKS_DESPITE_CLOSE {
        @Override
        public void run() {
            var runs = new Schedules.Runs();
            Lane lane = new Lane("lane", Lane.NEITHER_BORROWS_NOR_LENDS, runs::fail);
            Schedules.inParallel(() -> {
                lane.execute(runs::runAlone);
                runs.await(1);
                lane.close();
                lane.execute(runs::runAlone);
            });
            runs.await(1);
        }
    },

    TAKEOVER_OF_A_LANE_LOSES_NO_TASK {
        @Override
        public void run() {
            var runs = new Schedules.Runs();
            Lane lane = new Lane("lane", 0, runs::fail);
            Schedules.inParallel(() -> {
                lane.execute(runs);
                lane.execute(runs);
                lane.takeOverIfStalled(0, 0, lane);
                lane.execute(runs);
            });
            runs.await(3);
            lane.close();
        }
    },

    POOLED_TASK_TAKES_EACH_ITEM {
        @Override
        public void run() {
            var runs = new Schedules.Runs();
            var task = new CountingTask(new BatchQueue<>(), runs);
            PooledTask pooled = task.start(new StopSignal());
            Schedules.start(() -> {
                pooled.onDue(List.of());
                task.queue().put("item");
            });
            runs.await(1);
        }
    },

    POOLED_TASK_FINISHES_AFTER_STOP {
        @Override
        public void run() {
            var runs = new Schedules.Runs();
            var stop = new StopSignal();
            var task = new CountingTask(new BatchQueue<>(), runs);
            task.start(stop);
            Schedules.start(() -> {
                stop.close();
                task.queue().close();
            });
            runs.await(1);
        }
    },

    RELAY_WAKES_FOR_EACH_INPUT {
        @Override
        public void run() {
            var runs = new Schedules.Runs();
            var relay = new RelayThread("h1", new CountingWork(runs));
            Schedules.inParallel(() -> {
                relay.execute(runs::runAlone);
                runs.await(1);
                relay.executeAndRun(runs::runAlone);
                runs.await(1);
                relay.close();
            });
            runs.await(1);
        }
    },

    RELAY_RUNS_INPUTS_DESPITE_CLOSE {
        @Override
        public void run() {
            var runs = new Schedules.Runs();
            var relay = new RelayThread("h1", new CountingWork(runs));
            Schedules.inParallel(() -> relay.execute(runs::runAlone), relay::close);
            runs.await(2);
        }
    };

    private static final HostTicks TICKS = new HostParts().ticks;

    /** Counts each item and its own end as a run. */
    private record CountingTask(BatchQueue<String> queue, Schedules.Runs runs) implements SerialTask {
        PooledTask start(StopSignal stop) {
            var pooled = new PooledTask("n1", NodeThreads.ThreadRole.APPLY, this, stop, TICKS, Schedules::start);
            pooled.start();
            return pooled;
        }

        @Override
        public long runOnce() {
            queue.poll().forEach(item -> runs.runAlone());
            return UNTIL_WOKEN;
        }

        @Override
        public void finish() {
            runs.runAlone();
        }
    }

    /** Counts its closing as a run. */
    private record CountingWork(Schedules.Runs runs) implements RelayThread.Work {
        @Override
        public long run(long nowMillis) {
            return Long.MAX_VALUE;
        }

        @Override
        public void close() {
            runs.runAlone();
        }

        @Override
        public void onFailure(Throwable thrown) {
            runs.fail(thrown);
        }
    }
}
