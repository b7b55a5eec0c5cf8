// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver;

import io.paxos.internal.model.CommitTimes;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.node.apply.ReadFailure;
import io.paxos.internal.node.apply.ReadTask;
import io.paxos.internal.node.driver.command.NodeSession;
import io.paxos.internal.node.driver.read.ReadScheduler;
import io.paxos.internal.node.time.CommitClock;
import io.paxos.internal.node.time.ReadTime;
import java.util.List;

/**
 * Follows commit time through the fed slots. It runs a read at a time just before the first later slot, and asks an
 * idle log for such a slot. With a declared clock error, it holds each slot back until its time has passed.
 *
 * <p>Used only by the driver's thread.
 */
final class CommitTimeline implements ApplyFeed.Gate {

    private static final ReadFailure OFF = ReadFailure.of(
            ReadFailure.Kind.NO_COMMIT_TIME,
            "commit time is off; start the members with commitTime(true), or with --commit-time");

    private final DriverTime time;
    private final NodeSession session;
    private final ReadScheduler reads;

    /** The commit time of the last fed slot. */
    private long fedMicros;

    private LockPauses pauses;

    /** The time of the earliest read, and when that read may move commit time there. */
    private long awaitedMicros;

    private long awaitedDueMillis;

    CommitTimeline(DriverTime time, NodeSession session, ReadScheduler reads, long restoredMicros) {
        this.time = time;
        this.session = session;
        this.reads = reads;
        this.fedMicros = restoredMicros;
        this.pauses = new LockPauses((millis, hashSlots) -> null, session::submitExchange);
    }

    void pauseLocksWith(LockPauses.Encoder encoder) {
        pauses = new LockPauses(encoder, session::submitExchange);
    }

    void onRestored(long commitMicros) {
        fedMicros = commitMicros;
    }

    @Override
    public boolean tryPass(Proposal next) {
        long micros = CommitTimes.after(fedMicros, next.value());
        if (micros != 0 && (micros > reads.earliestTimeMicros() || !time.clock().permitsApplying(micros))) {
            return false;
        }
        fedMicros = micros;
        return true;
    }

    /** Dispatches the reads that must run before this chosen slot. Call it after all fed slots were queued. */
    void runReadsBefore(Proposal next) {
        long micros = CommitTimes.after(fedMicros, next.value());
        if (time.clock().permitsApplying(micros)) {
            reads.dispatchUpTo(micros - 1);
        }
    }

    /** Fails a read at a time while commit time does not work, and then returns false. Also pauses locks for it. */
    boolean tryAdmit(ReadTask read) {
        ReadTime at = read.time();
        if (at == null) {
            return true;
        }
        if (!time.hasCommitTime()) {
            read.reader().failed(OFF);
            return false;
        }
        long presentMicros = time.clock().presentMicros();
        List<String> obstacles = presentMicros == 0 ? time.clock().problems() : List.of();
        if (!obstacles.isEmpty()) {
            read.reader().failed(ReadFailure.of(ReadFailure.Kind.NO_COMMIT_TIME, obstacles.get(0)));
            return false;
        }
        if (at.pausesLocks() && presentMicros > 0) {
            pauses.add(at);
        }
        return true;
    }

    /** Asks for a later slot once the earliest read has waited; see {@link CommitClock#waitMicrosFor}. */
    void endIteration(long nowMillis) {
        pauses.submitNext(time.clock());
        reads.dispatchUpTo(fedMicros);
        long earliestMicros = reads.earliestTimeMicros();
        CommitClock clock = time.clock();
        if (earliestMicros == Long.MAX_VALUE || clock.seenMicros() == 0) {
            awaitedMicros = 0;
            return;
        }
        long waitMicros = clock.waitMicrosFor(earliestMicros);
        if (earliestMicros != awaitedMicros) {
            awaitedMicros = earliestMicros;
            awaitedDueMillis = nowMillis + waitMicros / 1_000 + 2; // both terms are rounded down
        }
        // With a declared error, the commands would have to wait for a time that the read has moved ahead.
        if (waitMicros == 0 || (nowMillis >= awaitedDueMillis && clock.permitsApplying(earliestMicros))) {
            clock.observe(earliestMicros);
            session.submitTick();
        }
    }
}
