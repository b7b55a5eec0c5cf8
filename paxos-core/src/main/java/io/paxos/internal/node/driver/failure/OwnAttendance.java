// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.failure;

import io.paxos.internal.model.Membership;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.SlotRange;
import io.paxos.internal.model.VoterSet;
import io.paxos.internal.node.apply.RestorePoint;
import io.paxos.internal.node.driver.ApplyFeed;
import io.paxos.internal.node.driver.DriverOptions;
import io.paxos.internal.node.driver.DriverPorts;
import io.paxos.internal.node.driver.EffectExecutor;
import io.paxos.internal.node.driver.JournalRead;
import io.paxos.internal.node.driver.LeaderMonitor;
import io.paxos.internal.node.driver.PauseAwareClock;
import io.paxos.internal.node.driver.member.MemberDuties;
import io.paxos.internal.node.failure.Attendance;
import io.paxos.internal.node.failure.AttendanceNotice;
import io.paxos.internal.protocol.Event;
import io.paxos.internal.protocol.Replica;
import io.paxos.model.MemberId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Takes this directory out while it closes or lags, so that no skip waits for it. Brings it in again once it has caught
 * up, also if the leader has taken it out. An earlier entry would let the next skip wait for it.
 *
 * <p>Used only by the driver's thread.
 */
public final class OwnAttendance {

    /** Under load, a follower always lacks a few slots. */
    static final int NEAR_SLOTS = 64;

    /** A lagging member reads its own {@code Out} only much later, so it repeats that after this many timeouts. */
    private static final int REPEAT_TIMEOUTS = 4;

    private final MemberId self;
    private final long boot;
    private final Replica replica;
    private final EffectExecutor core;
    private final PauseAwareClock clock;
    private final LeaderMonitor leaderMonitor;
    private final ApplyFeed feed;
    private final DriverPorts ports;
    private final DriverOptions options;
    private final MemberDuties duties;
    private final FailureRecovery failures;
    private final AttendanceReader reader;
    private final NoticeRetry inRetry;
    private final NoticeRetry outRetry;

    private @Nullable JournalRead read;
    private long readAtMillis = Long.MIN_VALUE;
    private long askAtMillis = Long.MIN_VALUE;
    private boolean keepsAllIn;
    private boolean isClosing;
    private @Nullable Runnable closeListener;

    public OwnAttendance(
            MemberId self,
            long boot,
            RestorePoint restored,
            Replica replica,
            EffectExecutor core,
            PauseAwareClock clock,
            LeaderMonitor leaderMonitor,
            ApplyFeed feed,
            DriverPorts ports,
            DriverOptions options,
            MemberDuties duties,
            FailureRecovery failures) {
        this.self = self;
        this.boot = boot;
        this.replica = replica;
        this.core = core;
        this.clock = clock;
        this.leaderMonitor = leaderMonitor;
        this.feed = feed;
        this.ports = ports;
        this.options = options;
        this.duties = duties;
        this.failures = failures;
        this.reader = new AttendanceReader(self, restored, this::removalSlot, failures.skips()::storeNew);
        this.inRetry = new NoticeRetry(clock, leaderMonitor);
        this.outRetry = new NoticeRetry(clock, leaderMonitor);
        feed.setBarrier(reader);
        var learners =
                new NewLearners(core, feed, reader, new NoticeRetry(clock, leaderMonitor), options.retryMillis());
        duties.changes().setGate((applied, next) -> !canTakeOut() || learners.tryTakeOut(applied, next));
    }

    private boolean canTakeOut() {
        boolean countsOut = leaderMonitor.isSelfLeading() ? core.proposesNewFormats() : reader.hasSeenNewFormats();
        return !keepsAllIn && countsOut && leaderMonitor.takesCommands();
    }

    private long removalSlot() {
        return keepsAllIn ? Long.MAX_VALUE : replica.removalSlot();
    }

    /** Returns the attendance of all members, as far as this node has read the log. */
    public Attendance ofAll() {
        return reader.attendance();
    }

    /** Lets this node take no member out, so that a recorded seed keeps its course. Call it before any iteration. */
    public void keepAllIn() {
        keepsAllIn = true;
    }

    boolean keepsAllIn() {
        return keepsAllIn;
    }

    public void onSnapshotInstalled(RestorePoint restored) {
        reader.onSnapshotInstalled(restored);
    }

    /** Takes this directory out permanently. Calls the listener once no skip needs it, or if it can do nothing. */
    public void leave(Runnable listener) {
        isClosing = true;
        closeListener = listener;
        outRetry.reset();
    }

    /** Returns whether each iteration must call {@link #endIteration}. */
    public boolean hasWork() {
        return closeListener != null || (reader.isOut() && duties.canCatchUp());
    }

    public void endIteration() {
        if (isClosing) {
            continueLeaving();
        } else if (reader.lastSlot() > removalSlot()) {
            askForPassed();
        } else if (reader.isOut()) {
            enterIfCurrent();
        } else {
            inRetry.reset();
            boolean lags = duties.service().isFarBehind() && !failures.hasWork() && !leaderMonitor.isSelfElected();
            if (lags && !self.isWitness() && !replica.isAsleep()) {
                submitOut(REPEAT_TIMEOUTS * options.timing().electionTimeoutMaxMillis());
            }
        }
    }

    /** A removed node may follow the log through any voter. The leader writes a {@code Passed} if it hears of it. */
    private void askForPassed() {
        if (reader.isBarred() && clock.iterationMillis() >= askAtMillis) {
            askAtMillis = clock.iterationMillis() + options.timing().electionTimeoutMaxMillis();
            duties.askMembers();
        }
    }

    private void enterIfCurrent() {
        boolean isCurrent = feed.isExhausted() && feed.knownChosen() + NEAR_SLOTS >= replica.highestReported();
        if (isCurrent && inRetry.isDue() && duties.canCatchUp()) {
            inRetry.onSubmitted(options.retryMillis());
            submit(new AttendanceNotice.In(new Attendance.Entrant(self, boot), reader.lastSlot()));
        }
    }

    /** The slots before the {@code Out} still need this member, so it applies them first. */
    private void continueLeaving() {
        Runnable listener = closeListener;
        if (listener == null) {
            return;
        }
        if (!isNeededBySkips() || (reader.isOut() && (feed.applied() >= reader.lastSlotIn() || failures.isActive()))) {
            closeListener = null;
            listener.run();
        } else if (!reader.isOut()) {
            submitOut(options.retryMillis());
        }
    }

    /** A sleeping log is left alone. Its leader takes this member out ahead of the next command. */
    private boolean isNeededBySkips() {
        return !self.isWitness()
                && duties.canCatchUp()
                && !replica.isAsleep()
                && core.proposesNewFormats()
                && continuesWithoutSelf(duties.members().history().current());
    }

    private boolean continuesWithoutSelf(Membership members) {
        VoterSet running = VoterSet.EMPTY;
        for (int i = 0; i < members.voters().size(); i++) {
            MemberId voter = members.voters().get(i);
            running = !voter.node().equals(self.node()) && ports.isReachable(voter.node()) ? running.with(i) : running;
        }
        return members.isPhase2Quorum(running);
    }

    private void submitOut(long repeatMillis) {
        if (outRetry.isDue() && !keepsAllIn) {
            outRetry.onSubmitted(repeatMillis);
            submit(new AttendanceNotice.Out(self.node()));
        }
    }

    private void submit(AttendanceNotice notice) {
        core.stepAndDrain(new Event.CommandsSubmitted(List.of(notice.toCommand())));
    }

    /** Returns the next read of the journal beyond the barred slot, or null. */
    public @Nullable JournalRead nextRead(long id) {
        long first = reader.lastSlot() + 1;
        if (!reader.isBarred()
                || read != null
                || first > feed.knownChosen()
                || clock.iterationMillis() < readAtMillis) {
            return null;
        }
        long last = Math.min(feed.knownChosen(), first + options.limits().pageSlotsMax() - 1);
        read = new JournalRead(id, new SlotRange(first, last), options.limits().pageBytesMax());
        return read;
    }

    /** Takes the result of a journal read, unless another component has requested it. */
    public void onPageRead(JournalRead finished, List<Proposal> page) {
        if (finished.equals(read)) {
            read = null;
            reader.read(page);
            // The journal has not yet recorded the slots of an empty page as chosen, or they are being repaired.
            readAtMillis =
                    clock.iterationMillis() + (page.isEmpty() ? options.timing().heartbeatMillis() : 0);
        }
    }
}
