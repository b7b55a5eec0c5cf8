// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.hostlog.HostLog;
import io.paxos.internal.hostlog.HostLogOptions;
import io.paxos.internal.journal.Journal;
import io.paxos.internal.journal.JournalOptions;
import io.paxos.internal.journal.SharingJournals;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.model.DurableState;
import io.paxos.internal.model.Founding;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.Value;
import io.paxos.internal.node.work.NodeStart;
import io.paxos.internal.simulation.world.SimulatedDisk;
import io.paxos.model.ClusterId;
import io.paxos.model.FoundingId;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.QuorumSystem;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.helpers.NOPLogger;

/** The journals of three replicas and their host log on simulated disks, with a record of all acknowledged votes. */
final class HostLogRig implements HostLog.Platform {
    static final long LEAVE_MILLIS = 1_000;

    private static final NodeId SELF = new NodeId(1);

    final SimulatedDisk logDisk;
    final List<Voter> voters = new ArrayList<>();
    HostLog log;
    SharingJournals journals;
    long nowMillis;

    private final SplittableRandom random;
    private final HostLogOptions options;
    private final JournalOptions journalOptions;
    private boolean isWoken;

    HostLogRig(long seed, HostLogOptions.Sharing sharing, int fileBytes, JournalOptions journalOptions)
            throws IOException {
        this.random = new SplittableRandom(seed);
        this.options = new HostLogOptions(sharing, fileBytes, 1, LEAVE_MILLIS, true);
        this.journalOptions = journalOptions;
        this.logDisk = new SimulatedDisk("host log", random.split());
        openLog();
        for (int number = 1; number <= 3; number++) {
            voters.add(new Voter(number));
        }
    }

    @Override
    public long nowNanos() {
        return 1_000_000 * nowMillis;
    }

    @Override
    public Logger logger() {
        return NOPLogger.NOP_LOGGER;
    }

    @Override
    public void wakeLogWriter() {
        isWoken = true;
    }

    void openLog() throws IOException {
        isWoken = false;
        log = new HostLog(logDisk, options, this, random.split());
        journals = new SharingJournals(log);
    }

    void writeBatch() {
        if (isWoken) {
            isWoken = false;
            log.takeBatch().run();
        }
    }

    void advance(long millis) {
        nowMillis += millis;
        log.tick();
        writeBatch();
    }

    /** Ends the process. The next one begins with {@link #openLog}. */
    void crash(boolean isPowerLost) {
        voters.forEach(Voter::stop);
        logDisk.kill();
        if (isPowerLost) {
            voters.forEach(voter -> voter.disk.powerLoss());
            logDisk.powerLoss();
        }
    }

    /** Votes for consecutive slots. */
    final class Voter {
        final SimulatedDisk disk;
        final NodeStart start;
        final SortedMap<Long, Proposal> acknowledged = new TreeMap<>();

        @Nullable
        Journal journal;

        long lastSlot;

        private final MemberId peer;

        private Voter(int number) throws IOException {
            this(number, new Incarnation(number));
        }

        /** Creates and opens the replica of another group. */
        Voter(int number, Incarnation incarnation) throws IOException {
            peer = new MemberId(new NodeId(2), new Incarnation(100 + number));
            disk = new SimulatedDisk("replica " + number, random.split());
            disk.placeNextTo(logDisk);
            start = new NodeStart(disk, new ClusterId("group-" + number), SELF);
            var self = new MemberId(SELF, incarnation);
            start.prepare(NodeStart.Intent.FOUND, self.incarnation());
            start.adopt(new Founding(
                    new FoundingId(1, number),
                    new Membership(1, List.of(self, peer), List.of(), new QuorumSystem.Majority(), 1_024)));
            open();
        }

        Journal open() throws IOException {
            journal = start.open(journals, journalOptions, false);
            return journal;
        }

        void stop() {
            journal = null;
            disk.kill();
        }

        /** A start reveals its recovered votes to the peers, so they count as acknowledged from then on. */
        void openAndCheck() throws IOException {
            DurableState state = open().recovered();
            assertEquals(List.of(), journal.damage());
            assertTrue(state.votes().containsAll(acknowledged.values()), disk + " has lost a vote");
            state.votes().forEach(vote -> acknowledged.put(vote.slot(), vote));
        }

        /** Returns whether the vote went to the host log. */
        boolean vote(int bytes) throws IOException {
            byte[] value = new byte[bytes];
            random.nextBytes(value);
            var vote = new Proposal(++lastSlot, new Ballot(1, peer), Value.of(value));
            return write(new DurableRecord.Accepted(vote), () -> acknowledged.put(vote.slot(), vote));
        }

        boolean write(DurableRecord record, Runnable acknowledgement) throws IOException {
            Journal writer = journal;
            boolean isShared = writer.tryShare(List.of(record), new HostLog.Waiter() {
                @Override
                public void onForced() {
                    if (writer.equals(journal)) {
                        acknowledgement.run();
                    }
                }

                @Override
                public void onFailed() {
                    /* The record stays unacknowledged. */
                }
            });
            if (!isShared) {
                if (writer.tryAppend(List.of(record)) == 0) {
                    throw new IOException(writer.space().detail());
                }
                acknowledgement.run();
                writer.prepare();
            }
            return isShared;
        }
    }
}
