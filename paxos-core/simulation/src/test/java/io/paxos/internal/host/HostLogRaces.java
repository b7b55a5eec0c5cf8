// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host;

import io.paxos.internal.host.runtime.HostLogWriter;
import io.paxos.internal.hostlog.HostLog;
import io.paxos.internal.hostlog.HostLogOptions;
import io.paxos.internal.hostlog.HostLogScan;
import io.paxos.internal.hostlog.LogShare;
import io.paxos.internal.hostlog.SegmentPiece;
import io.paxos.internal.journal.JournalOptions;
import io.paxos.internal.journal.MemoryStorage;
import io.paxos.internal.simulation.host.SimulatedHostStorage;
import io.paxos.model.Incarnation;
import io.paxos.model.NodeId;
import io.paxos.schedules.Schedules;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.slf4j.Logger;
import org.slf4j.helpers.NOPLogger;

/** Races of an open {@link HostLog} and its {@link HostLogWriter}. No tick hides a lost wake-up. */
public enum HostLogRaces implements Schedules.SampledRace {
    APPEND_DURING_A_BATCH_IS_FORCED {
        @Override
        public void run() {
            var host = Schedules.atomically(() -> new LoggingHost(false));
            host.beginBatch();
            host.append(2);
            host.answered.await(2);
            host.writer.close();
            host.assertAnswers("1 forced, 2 forced, ");
        }
    },

    APPEND_DURING_A_FAILED_WRITE_IS_ANSWERED {
        @Override
        public void run() {
            var host = Schedules.atomically(() -> new LoggingHost(true));
            host.beginBatch();
            host.append(2);
            host.answered.await(2);
            host.writer.close();
            host.assertAnswers("1 failed, 2 (failed|forced), ");
        }
    },

    CLOSE_WAITS_FOR_THE_RUNNING_BATCH {
        @Override
        public void run() {
            var host = Schedules.atomically(() -> new LoggingHost(false));
            host.beginBatch();
            host.writer.close();
            host.append(2);
            host.answered.await(2);
            host.assertAnswers("1 forced, 2 failed, ");
            host.assertUnlocked();
        }
    },

    APPEND_IS_ANSWERED_DESPITE_CLOSE {
        @Override
        public void run() {
            var host = Schedules.atomically(() -> new LoggingHost(false));
            host.writer.wake();
            Schedules.start(host.writer::close);
            host.append(2);
            host.answered.await(2);
            host.assertAnswers("1 forced, 2 (failed|forced), ");
        }
    };

    /** The work on files, which only the writer does, and on the pieces, which the log's lock guards. */
    public static final Map<String, List<String>> ATOMIC_METHODS = Map.of(
            "io/paxos/internal/hostlog/HostLogFiles",
            List.of("nextBatch", "append", "checkpoint", "closeFile", "close"),
            "io/paxos/internal/hostlog/LogShare",
            List.of("add", "takeChanges", "whole"),
            "io/paxos/internal/simulation/host/SimulatedHostStorage",
            List.of("list"));

    @Override
    public Object newSample() throws IOException {
        return new LoggingHost(false);
    }

    /** A host whose only replica has joined the log durably. Its first append waits for the writer. */
    private static final class LoggingHost implements HostLog.Platform {
        private static final long REPLICA = 1;

        final Schedules.Runs answered = new Schedules.Runs();
        final HostLogWriter writer;
        private final Schedules.Runs begun = new Schedules.Runs();
        private final StringBuilder answers = new StringBuilder();
        private final MemoryStorage disk = new MemoryStorage();
        private final HostLog log;
        private final LogShare share;
        private boolean hasBegun;

        LoggingHost(boolean failsFirstWrite) throws IOException {
            var options = new HostLogOptions(HostLogOptions.Sharing.ALWAYS, 16 << 10, 0, 1, false);
            var random = new SplittableRandom(1);
            log = new HostLog(disk, options, this, random);
            share = log.join(new Incarnation(REPLICA), 0);
            log.takeBatch().run();
            append(1);
            disk.failCall(failsFirstWrite ? 1 : 0);
            var storage = new SimulatedHostStorage(new NodeId(1), random, deleted -> {});
            writer = new HostLogWriter("h1", new HostJournals(storage, JournalOptions.DEFAULT, log), answered::fail);
        }

        /** Returns once the writer takes the first append. The search then spends its schedules on that batch. */
        void beginBatch() {
            writer.wake();
            begun.await(1);
        }

        void append(int record) {
            log.add(share, new SegmentPiece(1, record, new byte[1]), record, new HostLog.Waiter() {
                @Override
                public void onForced() {
                    Schedules.atomically(() -> answers.append(record + (isDurable(record) ? " forced, " : " lost, ")));
                    answered.run();
                }

                @Override
                public void onFailed() {
                    Schedules.atomically(() -> answers.append(record + " failed, "));
                    answered.run();
                }
            });
        }

        private boolean isDurable(int record) throws IOException {
            var entry =
                    HostLogScan.of(disk.afterPowerLoss(false, sector -> false)).entryOf(REPLICA);
            return entry != null && entry.pieces().stream().anyMatch(piece -> piece.offset() == record);
        }

        void assertUnlocked() {
            if (Schedules.atomically(() -> disk.isLocked("lock"))) {
                throw new AssertionError("the closed log keeps its lock");
            }
        }

        void assertAnswers(String pattern) {
            if (!Schedules.atomically(() -> answers.toString().matches(pattern))) {
                throw new AssertionError(answers);
            }
        }

        @Override
        public long nowNanos() {
            if (writer != null && !hasBegun) { // Each batch begins by reading the clock.
                hasBegun = true;
                begun.run();
            }
            return 0;
        }

        @Override
        public Logger logger() {
            return NOPLogger.NOP_LOGGER;
        }

        @Override
        public void wakeLogWriter() {
            if (writer != null) { // The constructor must start no thread.
                writer.wake();
            }
        }
    }
}
