// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.read;

import io.paxos.internal.model.CommitTimes;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.node.apply.ApplyTask;
import io.paxos.internal.node.apply.ApplyTask.ReadBatchResult;
import io.paxos.internal.node.apply.LogRules;
import io.paxos.internal.node.apply.ReadFailure;
import io.paxos.internal.node.apply.ReadTask;
import io.paxos.internal.node.driver.command.NodeOutcomes;
import io.paxos.internal.node.driver.read.RecentReadPoints.ConfirmedPoint;
import io.paxos.internal.node.time.ReadTime;
import io.paxos.internal.protocol.Event;
import io.paxos.internal.protocol.Notice;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Holds this node's reads until they may run, and dispatches them to the applying thread. A <em>read point</em> (Raft:
 * read index) is the slot that must be applied before a read may run. A slot is <em>fed</em> once it is queued for the
 * state machine.
 * <pre>
 *   LINEARIZABLE ──▶ arrived ── no request in flight ──▶ asking ── the leader's read point ──▶ parked at that slot
 *                       ▲                                                                         │
 *                       │ no lease                                                                │ slot is fed
 *   LEASED ──▶ by lease ┴── this node leads and holds a lease ──▶ parked at its commit index ─────┤
 *   AT_LEAST, LOCAL ──▶ local ── the node has loaded its state ──▶ parked at its slot, or at 0 ───▼
 *                                                                   dispatched: runs after the slot is applied
 * </pre>
 *
 * <p>Reads that arrive while a request for a read point is in flight share the next request. A request is retried with
 * a new nonce until one attempt is answered. Any attempt's answer is valid, because every attempt was sent after its
 * reads arrived.
 *
 * <p>A read that tolerates bounded staleness reuses one of the {@link RecentReadPoints}. If none is recent enough, it
 * runs as a linearizable read. The applying thread checks the point's age again, because the process may have paused
 * meanwhile. If the newest point is older than about half the bound, the read also requests a new one. Later reads then
 * need not wait.
 *
 * <p>A local reader parks a leased read at its own point. If a proposal in flight could change the answer, the read is
 * parked again at the last such proposal. If the lease ends meanwhile, it starts again as a linearizable read.
 *
 * <p>A read at a commit time then waits once more, until the {@code CommitTimeline} dispatches it.
 *
 * <p>Used only by the driver's thread.
 */
public final class ReadScheduler {

    private static final class Waiting {
        private final ReadTask read;
        private final long deadlineMillis;

        /** When the leader's lease or the reused read point expires. 0 if the read relies on neither. */
        private long leaseEndMillis;

        private @Nullable ConfirmedPoint reused;

        /** Null unless a lock has held the read back. */
        private LogRules.@Nullable DelayedRead wait;

        /** Whether the read relies on the lease of a local reader. Its slot may then never be chosen. */
        private boolean isSpeculative;

        private List<Proposal> inFlight = List.of();

        Waiting(ReadTask read, long deadlineMillis) {
            this.read = read;
            this.deadlineMillis = deadlineMillis;
        }
    }

    /** Maximum number of dispatched, unfinished groups. Bounds the queue while the state machine is stalled. */
    static final int DISPATCHED_MAX = 16;

    private static final ReadFailure LOCKED = ReadFailure.of(
            ReadFailure.Kind.TIMED_OUT,
            "a split or a transaction kept the read's keys locked until the deadline; see transaction list");

    /** Steps the core, which may call {@link #ready} during the step. */
    private final Consumer<Event.ReadPointWanted> step;

    /** Passes reads to the applying thread. */
    private final Consumer<ApplyTask.Reads> execute;

    private final long retryMillis;

    /** Reads that ask no leader. They stay here while the node is loading; see {@link LoadTracker}. */
    private final List<Waiting> local = new ArrayList<>();

    private boolean loading;
    private List<Waiting> byLease = new ArrayList<>();
    private List<Waiting> arrived = new ArrayList<>();
    private List<Waiting> asking = new ArrayList<>();
    private final TreeMap<Long, List<Waiting>> parked = new TreeMap<>();

    /** The reads whose slot is fed, by their commit time. */
    private final TreeMap<Long, List<Waiting>> timed = new TreeMap<>();

    private final TreeMap<Long, List<Waiting>> dispatched = new TreeMap<>();

    private final RecentReadPoints recent = new RecentReadPoints();
    /** Whether to request a new read point for {@link #recent}, even if no read waits for one. */
    private boolean refreshWanted;
    /** Whether the latest request for a read point still awaits its first answer. */
    private boolean unanswered;
    /** When the first attempt of the latest request was sent. */
    private long askedMillis;

    private long lastNonce;
    private long firstNonce;
    private long leaseNonce;
    private long retryAtMillis;
    private long lastGroupId;
    private long nextDeadlineMillis = Long.MAX_VALUE;
    private long nextFallbackMillis = Long.MAX_VALUE;

    /**
     * @param retryMillis delay before an unanswered request is retried
     * @param nonce the start of the nonce sequence, which must not overlap that of an earlier process of this node
     */
    public ReadScheduler(
            Consumer<Event.ReadPointWanted> step, Consumer<ApplyTask.Reads> execute, long retryMillis, long nonce) {
        this.step = step;
        this.execute = execute;
        this.retryMillis = retryMillis;
        this.lastNonce = nonce;
    }

    // ---- input -----------------------------------------------------------------------------------------------

    /** Adds a read. */
    public void add(ReadTask read, long nowMillis) {
        Waiting waiting = new Waiting(read, nowMillis + read.timeoutMillis());
        nextDeadlineMillis = Math.min(nextDeadlineMillis, waiting.deadlineMillis);
        switch (read.kind()) {
            case LINEARIZABLE -> addLinearizable(waiting, nowMillis);
            case LEASED -> byLease.add(waiting);
            case AT_LEAST, LOCAL -> local.add(waiting);
        }
    }

    private void addLinearizable(Waiting waiting, long nowMillis) {
        long ageMillisMax = waiting.read.ageMillisMax();
        ConfirmedPoint point = ageMillisMax > 0 ? recent.pointWithin(ageMillisMax, nowMillis) : null;
        if (point == null) {
            arrived.add(waiting);
            return;
        }
        waiting.reused = point;
        waiting.leaseEndMillis = point.expiryMillis(ageMillisMax);
        park(point.slot(), waiting);
        refreshWanted |= !recent.hasPointWithin(ageMillisMax / 2, nowMillis);
    }

    private void park(long slot, Waiting waiting) {
        parked.computeIfAbsent(slot, none -> new ArrayList<>()).add(waiting);
    }

    /** Sets whether the state is still too incomplete for reads that ask no leader. */
    public void setLoading(boolean isLoading) {
        loading = isLoading;
    }

    /** Retries the current request at once, because the previous leader may have dropped it. */
    public void leaderChanged(long nowMillis) {
        retryAtMillis = nowMillis;
    }

    /**
     * Parks the reads that waited for this read point.
     *
     * @param leaseEnd when the lease that justifies the point ends, by the driver's clock; 0 without a lease
     */
    public void ready(long nonce, long point, long leaseEnd) {
        if (nonce == leaseNonce) {
            leaseNonce = 0;
            for (Waiting each : byLease) {
                each.leaseEndMillis = leaseEnd;
                park(point, each);
            }
            byLease = new ArrayList<>();
        } else if (nonce >= firstNonce && nonce <= lastNonce) {
            if (unanswered) {
                unanswered = false;
                refreshWanted = false;
                recent.add(new ConfirmedPoint(point, askedMillis));
            }
            for (Waiting each : asking) {
                park(point, each);
            }
            asking = new ArrayList<>();
        }
    }

    /** Parks the leased reads of a local reader. The lease ends at the given time of the driver's clock. */
    public void readyLocally(Notice.LocalReadPoint local, long leaseEnd) {
        if (local.nonce() == leaseNonce) {
            for (Waiting each : byLease) {
                each.isSpeculative = true;
                each.inFlight = local.inFlight();
            }
            nextFallbackMillis = Math.min(nextFallbackMillis, leaseEnd);
            ready(local.nonce(), local.point(), leaseEnd);
        }
    }

    /** Removes a finished group. Reads whose lease or read point has expired start again as linearizable reads. */
    public void done(ReadBatchResult report) {
        List<Waiting> group = dispatched.remove(report.id());
        if (group == null) {
            return;
        }
        if (!report.heldBack().isEmpty()) {
            parkHeldBack(group, report);
        }
        if (report.readsToRepeat().isEmpty()) {
            return;
        }
        Set<ReadTask> again = Collections.newSetFromMap(new IdentityHashMap<>());
        again.addAll(report.readsToRepeat());
        for (Waiting each : group) {
            if (again.contains(each.read)) {
                restartAsLinearizable(each);
            }
        }
    }

    private void restartAsLinearizable(Waiting waiting) {
        waiting.leaseEndMillis = 0;
        waiting.isSpeculative = false;
        waiting.inFlight = List.of();
        arrived.add(waiting);
        nextDeadlineMillis = Math.min(nextDeadlineMillis, waiting.deadlineMillis);
    }

    /** A read that has met a lock or a proposal keeps its read point, and runs again after a later slot. */
    private void parkHeldBack(List<Waiting> group, ReadBatchResult report) {
        IdentityHashMap<ReadTask, ReadBatchResult.HeldBack> byRead = new IdentityHashMap<>();
        report.heldBack().forEach(held -> byRead.put(held.read(), held));
        for (Waiting each : group) {
            ReadBatchResult.HeldBack held = byRead.get(each.read);
            if (held == null) {
                continue;
            }
            each.wait = held.delayed();
            each.inFlight = List.of();
            if (each.wait == null) {
                nextFallbackMillis = Math.min(nextFallbackMillis, each.leaseEndMillis);
            } else {
                each.leaseEndMillis = 0;
                each.isSpeculative = false;
            }
            park(held.slot(), each);
            nextDeadlineMillis = Math.min(nextDeadlineMillis, each.deadlineMillis);
        }
    }

    // ---- end of an iteration ---------------------------------------------------------------------------------

    /**
     * Requests read points, and dispatches the reads that are ready.
     *
     * @param leaderKnown whether there is a leader to ask
     * @param fedSlot the last slot that was fed to the state machine
     * @param freshMillis when the applied state was last known to be current
     */
    public void endIteration(long nowMillis, boolean leaderKnown, long fedSlot, long freshMillis) {
        if (!loading && !local.isEmpty()) {
            local.forEach(each -> park(each.read.slot(), each));
            local.clear();
        }
        if (nowMillis >= nextDeadlineMillis) {
            expire(nowMillis);
        }
        if (nowMillis >= nextFallbackMillis) {
            restartSpeculativeReads(nowMillis);
        }
        if (!byLease.isEmpty()) {
            requestLeaseRead();
        }
        if (leaderKnown) {
            requestReadPoint(nowMillis);
        }
        recent.onFed(fedSlot);
        dispatch(fedSlot, freshMillis);
    }

    /** If the leader has failed, its successor may never fill the slot for which a local reader waits. */
    private void restartSpeculativeReads(long nowMillis) {
        nextFallbackMillis = Long.MAX_VALUE;
        for (List<Waiting> waiting : parked.values()) {
            for (Iterator<Waiting> all = waiting.iterator(); all.hasNext(); ) {
                Waiting each = all.next();
                if (each.isSpeculative && nowMillis >= each.leaseEndMillis) {
                    all.remove();
                    restartAsLinearizable(each);
                } else if (each.isSpeculative) {
                    nextFallbackMillis = Math.min(nextFallbackMillis, each.leaseEndMillis);
                }
            }
        }
        parked.values().removeIf(List::isEmpty);
    }

    private void requestLeaseRead() {
        leaseNonce = ++lastNonce;
        step.accept(new Event.ReadPointWanted(leaseNonce, true));
        leaseNonce = 0;
        arrived.addAll(byLease);
        byLease.clear();
    }

    private void requestReadPoint(long nowMillis) {
        if (asking.isEmpty() && (!arrived.isEmpty() || (refreshWanted && !unanswered))) {
            asking = arrived;
            arrived = new ArrayList<>();
            firstNonce = lastNonce + 1;
            askedMillis = nowMillis;
            unanswered = true;
            retryAtMillis = nowMillis;
        }
        if ((!asking.isEmpty() || refreshWanted) && nowMillis >= retryAtMillis) {
            refreshWanted = false;
            retryAtMillis = nowMillis + retryMillis;
            step.accept(new Event.ReadPointWanted(++lastNonce, false));
        }
    }

    private void dispatch(long fedSlot, long freshMillis) {
        if (parked.isEmpty() || parked.firstKey() > fedSlot || dispatched.size() >= DISPATCHED_MAX) {
            return;
        }
        List<Waiting> group = new ArrayList<>();
        while (!parked.isEmpty() && parked.firstKey() <= fedSlot) {
            for (Waiting each : parked.pollFirstEntry().getValue()) {
                ReadTime time = each.wait == null ? each.read.time() : null;
                (time == null ? group : timed.computeIfAbsent(time.micros(), none -> new ArrayList<>())).add(each);
            }
        }
        dispatch(group, freshMillis);
    }

    /** Returns the lowest commit time for which a read waits, or {@code Long.MAX_VALUE}. */
    public long earliestTimeMicros() {
        return timed.isEmpty() ? Long.MAX_VALUE : timed.firstKey();
    }

    /** Dispatches the reads up to this time. They ignore {@link #DISPATCHED_MAX}, because slots wait for them. */
    public void dispatchUpTo(long micros) {
        while (earliestTimeMicros() <= micros) {
            dispatch(timed.pollFirstEntry().getValue(), -1);
        }
    }

    private void dispatch(List<Waiting> group, long freshMillis) {
        if (group.isEmpty()) {
            return;
        }
        List<ApplyTask.Reads.Ready> ready = new ArrayList<>(group.size());
        for (Waiting each : group) {
            long currentAtMillis = each.reused == null ? freshMillis : each.reused.requestedAtMillis();
            ready.add(new ApplyTask.Reads.Ready(
                    each.read, each.leaseEndMillis, currentAtMillis, each.wait, each.inFlight));
        }
        dispatched.put(++lastGroupId, group);
        execute.accept(new ApplyTask.Reads(lastGroupId, ready));
    }

    // ---- failures --------------------------------------------------------------------------------------------

    private void expire(long nowMillis) {
        nextDeadlineMillis = Long.MAX_VALUE;
        String unconfirmed = "no leader confirmed the read within the deadline";
        ReadFailure noLeader = ReadFailure.of(ReadFailure.Kind.NO_LEADER, unconfirmed);
        expire(byLease, noLeader, nowMillis);
        expire(arrived, noLeader, nowMillis);
        expire(asking, noLeader, nowMillis);
        String notLoaded = "this node did not load its state within the deadline";
        expire(local, ReadFailure.of(ReadFailure.Kind.TIMED_OUT, notLoaded), nowMillis);
        parked.forEach((slot, waiting) -> expire(
                waiting,
                ReadFailure.of(
                        ReadFailure.Kind.TIMED_OUT,
                        slot == 0
                                ? "the state machine was busy until the deadline"
                                : "the state machine did not reach slot " + slot + " within the deadline"),
                nowMillis));
        parked.values().removeIf(List::isEmpty);
        timed.forEach((micros, waiting) -> expire(
                waiting,
                ReadFailure.of(
                        ReadFailure.Kind.TIMED_OUT,
                        "the log did not reach the time " + CommitTimes.toInstant(micros) + " within the deadline"),
                nowMillis));
        timed.values().removeIf(List::isEmpty);
        ReadFailure busy = ReadFailure.of(
                ReadFailure.Kind.TIMED_OUT, "the state machine did not run the read within the deadline");
        dispatched.values().forEach(waiting -> expire(waiting, busy, nowMillis));
    }

    private void expire(List<Waiting> waiting, ReadFailure failure, long nowMillis) {
        for (Iterator<Waiting> all = waiting.iterator(); all.hasNext(); ) {
            Waiting each = all.next();
            if (nowMillis >= each.deadlineMillis) {
                all.remove();
                each.read.reader().failed(each.wait == null ? failure : LOCKED);
            } else {
                nextDeadlineMillis = Math.min(nextDeadlineMillis, each.deadlineMillis);
            }
        }
    }

    /** Fails the reads that need a leader, because this node is no longer a member. */
    public void onRemoved() {
        ReadFailure removed = ReadFailure.of(ReadFailure.Kind.CLOSED, NodeOutcomes.NODE_REMOVED);
        expire(byLease, removed, Long.MAX_VALUE);
        expire(arrived, removed, Long.MAX_VALUE);
        expire(asking, removed, Long.MAX_VALUE);
    }

    /** Fails the reads that the applying thread has not got yet. */
    public void failWaiting(ReadFailure failure) {
        List<Waiting> all = new ArrayList<>(byLease);
        all.addAll(local);
        all.addAll(arrived);
        all.addAll(asking);
        parked.values().forEach(all::addAll);
        timed.values().forEach(all::addAll);
        byLease.clear();
        local.clear();
        arrived.clear();
        asking.clear();
        parked.clear();
        timed.clear();
        all.forEach(each -> each.read.reader().failed(failure));
    }

    /** Fails all pending reads. This object must not be used afterwards. */
    public void close() {
        ReadFailure closed = ReadFailure.of(ReadFailure.Kind.CLOSED, "the node was closed");
        failWaiting(closed);
        dispatched
                .values()
                .forEach(group -> group.forEach(each -> each.read.reader().failed(closed)));
        dispatched.clear();
    }

    public boolean isEmpty() {
        return local.isEmpty()
                && arrived.isEmpty()
                && asking.isEmpty()
                && parked.isEmpty()
                && timed.isEmpty()
                && dispatched.isEmpty();
    }
}
