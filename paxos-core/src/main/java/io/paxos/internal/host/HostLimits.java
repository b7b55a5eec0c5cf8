// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host;

import io.paxos.internal.base.admission.CommandRules;
import io.paxos.internal.message.Message;
import io.paxos.internal.node.work.NodeLoad;
import io.paxos.internal.node.work.NodeTicks;
import io.paxos.internal.node.work.SharedLimits;
import io.paxos.internal.node.work.StateWrite;
import io.paxos.internal.node.work.VolumeShare;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The limits for all replicas of a host together: queued bytes, writes of states, restores during a transfer, log
 * lines and the volume.
 *
 * <p>Above the limit of queued bytes, a replica with more than an equal share receives no commands and no values. Only
 * replicas with queued bytes get a share. The timer measures, so the bytes of one tick can exceed the limit. With
 * thousands of such replicas, those of several ticks can. The timer stops measuring a replica without queued bytes,
 * until that is asked to accept an input.
 *
 * <p>Replicas keep voting while they catch up, and those votes have half that limit. A replica above its share still
 * receives the chosen values and those for its gaps, because only they end its votes.
 */
public final class HostLimits {
    /** The routine log lines that all replicas may write in a burst. */
    static final int ROUTINE_LINES_MAX = 2_000;

    /** After a burst, they may write one line per this many ticks. */
    static final int TICKS_PER_ROUTINE_LINE = 10;

    /** Maximum number of restores that run during their transfers. Further replicas restore afterwards. */
    static final int PREPARATIONS_MAX = 2;

    /** With more replicas to measure, the timer skips ticks. */
    private static final int MEASURED_PER_TICK = 512;

    private final long backlogBytesMax;
    private final long votesBytesMax;
    private final WritePermits permits;
    private final VolumeShare.Usage volumeUsage = new VolumeShare.Usage();

    /** Guarded by this object. */
    private final List<Share> measured = new ArrayList<>();

    /** Guarded by this object. */
    private int routineCreditTicks = ROUTINE_LINES_MAX * TICKS_PER_ROUTINE_LINE;

    /** Guarded by this object. */
    private int preparations;
    /** Guarded by this object. */
    private int skippedTicks;

    /** Guarded by itself. */
    private final List<Share> woken = new ArrayList<>();

    /** Written under the lock of this object. */
    private volatile int highestAgreedRelease = 1;

    /** The number of running replicas. Written under the lock of {@link #woken}. */
    private volatile int joined;

    HostLimits(long backlogBytesMax, WritePermits permits) {
        this.backlogBytesMax = backlogBytesMax;
        this.votesBytesMax = backlogBytesMax / 2;
        this.permits = permits;
    }

    /** @param ticks those of the replica, which sleeps only while it has no queued bytes */
    SharedLimits newShare(NodeTicks ticks) {
        return new Share(ticks);
    }

    VolumeShare.Usage volumeUsage() {
        return volumeUsage;
    }

    private synchronized boolean tryLogRoutine() {
        boolean hasCredit = routineCreditTicks >= TICKS_PER_ROUTINE_LINE;
        routineCreditTicks -= hasCredit ? TICKS_PER_ROUTINE_LINE : 0;
        return hasCredit;
    }

    private synchronized boolean tryBeginPreparation() {
        boolean hasCapacity = preparations < PREPARATIONS_MAX;
        preparations += hasCapacity ? 1 : 0;
        return hasCapacity;
    }

    private synchronized int raiseRelease(int release) {
        int highest = Math.max(highestAgreedRelease, release);
        highestAgreedRelease = highest;
        return highest;
    }

    private synchronized void endPreparation() {
        preparations--;
    }

    public synchronized void measure() {
        routineCreditTicks = Math.min(routineCreditTicks + 1, ROUTINE_LINES_MAX * TICKS_PER_ROUTINE_LINE);
        synchronized (woken) {
            measured.addAll(woken);
            woken.clear();
        }
        if (++skippedTicks <= measured.size() / MEASURED_PER_TICK) {
            return;
        }
        skippedTicks = 0;
        long total = 0;
        int backlogs = 0;
        long allVoteBytes = 0;
        int voters = 0;
        for (Share share : measured) {
            share.measure();
            total += share.allBytes;
            backlogs += share.allBytes > 0 ? 1 : 0;
            allVoteBytes += share.voteBytes;
            voters += share.voteBytes > 0 ? 1 : 0;
        }
        long votesShareBytes = allVoteBytes > votesBytesMax ? votesBytesMax / voters : Long.MAX_VALUE;
        measured.forEach(share -> share.limitVotesTo(votesShareBytes));
        long shareBytes = total > backlogBytesMax ? backlogBytesMax / backlogs : Long.MAX_VALUE;
        measured.forEach(share -> share.limitTo(shareBytes));
        measured.removeIf(Share::tryStopMeasuring);
    }

    private final class Share implements SharedLimits {
        private final NodeTicks ticks;

        /** Whether the replica was offered an input since the timer last found it without queued bytes. */
        private volatile boolean wasAsked;

        /** Guarded by {@link #woken}. */
        private boolean isMeasured;

        private volatile @Nullable NodeLoad load;
        private long valueBytes;
        private long allBytes;
        private long voteBytes;
        private volatile long votesShareBytes = Long.MAX_VALUE;
        private volatile boolean refusesCommands;

        /** Waiting commands do not count here, because they end only when their values arrive. */
        private volatile boolean refusesValues;

        Share(NodeTicks ticks) {
            this.ticks = ticks;
        }

        @Override
        public int shareAgreedRelease(int release) {
            return release > highestAgreedRelease ? raiseRelease(release) : highestAgreedRelease;
        }

        void measure() {
            NodeLoad current = ticks.isAsleep() ? null : load;
            valueBytes = current == null ? 0 : current.valueBytes();
            allBytes = current == null ? 0 : valueBytes + current.commandBytes();
            voteBytes = current == null ? 0 : current.voteBytes();
        }

        void limitVotesTo(long shareBytes) {
            if (votesShareBytes != shareBytes) {
                votesShareBytes = shareBytes;
            }
        }

        void limitTo(long shareBytes) {
            if (refusesCommands || allBytes > shareBytes) {
                refusesValues = valueBytes > shareBytes;
                refusesCommands = allBytes > shareBytes;
            }
        }

        boolean tryStopMeasuring() {
            if (allBytes > 0 || voteBytes > 0) {
                return false;
            }
            synchronized (woken) {
                isMeasured = wasAsked;
                wasAsked = false;
                return !isMeasured;
            }
        }

        private void onAsked() {
            if (wasAsked) {
                return;
            }
            synchronized (woken) {
                if (!isMeasured) {
                    woken.add(this);
                }
                isMeasured = true;
                wasAsked = true;
            }
        }

        @Override
        public void join(NodeLoad load) {
            count(this.load == null ? 1 : 0);
            this.load = load;
            onAsked();
        }

        @Override
        public void leave() {
            count(load == null ? 0 : -1);
            load = null;
        }

        private void count(int change) {
            synchronized (woken) {
                joined += change;
            }
        }

        @Override
        public int nodes() {
            return joined;
        }

        @Override
        public boolean refusesCommands() {
            onAsked();
            return refusesCommands;
        }

        @Override
        public boolean refuses(Message message) {
            if (votesShareBytes != Long.MAX_VALUE
                    && message instanceof Message.Accept accept
                    && isAboveItsVotes(accept)) {
                return true;
            }
            if (!refusesCommands()) {
                return false;
            }
            if (message instanceof Message.Forward forward) {
                return forward.commands().stream().noneMatch(CommandRules::isEssential);
            }
            boolean hasValues = message instanceof Message.Accept
                    || message instanceof Message.CatchUpPage
                    || message instanceof Message.ChosenValues;
            return hasValues && refusesValues;
        }

        /** Reads the present votes, because the replica may have caught up since the last tick. */
        private boolean isAboveItsVotes(Message.Accept accept) {
            NodeLoad current = load;
            return current != null
                    && current.voteBytes() > votesShareBytes
                    && accept.proposal().slot() > current.highestVote();
        }

        @Override
        public WritePermit requestWrite(StateWrite kind, Runnable onTurn) {
            return permits.request(kind, onTurn);
        }

        @Override
        public boolean tryBeginPreparation() {
            return HostLimits.this.tryBeginPreparation();
        }

        @Override
        public void endPreparation() {
            HostLimits.this.endPreparation();
        }

        @Override
        public VolumeShare.Usage volumeUsage() {
            return volumeUsage;
        }

        @Override
        public boolean tryLogRoutine() {
            return HostLimits.this.tryLogRoutine();
        }
    }
}
