// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.client;

import io.paxos.ReadLevel;
import io.paxos.internal.facade.ReleaseQuery;
import io.paxos.internal.facade.SeenSlot;
import io.paxos.internal.node.client.ClientSession;
import io.paxos.internal.session.SessionResult;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import io.paxos.transport.netty.internal.wire.ClientMessage.Attached;
import io.paxos.transport.netty.internal.wire.ClientMessage.Ended;
import io.paxos.transport.netty.internal.wire.ClientMessage.ReadAnswer;
import io.paxos.transport.netty.internal.wire.ClientMessage.ReadStatus;
import io.paxos.transport.netty.internal.wire.ClientMessage.Results;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Checks that one log still has everything that the client has seen. Runs on the event loop.
 *
 * <p>A node can return from a snapshot of its volume only by a restart. So a new link is <em>unchecked</em>, and gets
 * no command until a <em>probe</em> has reached the {@link SeenSlot}. The probe is a linearizable read that the library
 * answers itself.
 *
 * <p>The restart or other clients may have filled a rewound log up to that slot already. So a new link is also
 * <em>unproven</em>, and gets no read or watch until its node shows the {@link SessionEvidence}. A node that cannot
 * show it may only lag. So the node that has answered the probe decides for all.
 *
 * <p>During a loss, each probed node is also asked for the {@link SessionEvidence}. The slots decide only if that
 * evidence cannot.
 */
final class HistoryCheck {
    private static final int NONE = NodeSelector.NONE;

    final SeenSlot seen = new SeenSlot();
    private final RewindVerdict verdict = new RewindVerdict();
    private final BitSet unchecked = new BitSet();
    private final BitSet unproven = new BitSet();
    private final RemoteReads reads;
    private final ClientSession session;
    private final EvidenceRequests requests;
    private final SessionEvidence evidence;
    private final long timeoutMillis;

    private @Nullable PendingRead probe;
    private long nextProbeMillis = Long.MIN_VALUE;
    private long nextRequestMillis = Long.MIN_VALUE;

    // The evidence when the last probe began.
    private SessionId probedSession = SessionId.NONE;
    private long probedSequence;

    /** The link that has answered the last probe, until it answers the request for the evidence. */
    private int askedLink = NONE;

    /** Whether that request is older than the probe's answer, so that the node may have lagged. */
    private boolean isAskedEarly;

    /** The slot with which that link has answered the probe. */
    private long askedSlot;

    /** Whether a new connection has answered a probe that still awaits its verdict. */
    private boolean hasNewConnection;

    HistoryCheck(
            RemoteReads reads,
            ClientSession session,
            SessionEvidence evidence,
            List<? extends NodeLink> links,
            ClientSettings settings) {
        this.reads = reads;
        this.session = session;
        this.requests = new EvidenceRequests(links);
        this.evidence = evidence;
        this.timeoutMillis = settings.timeoutMillis();
    }

    /** Returns why all calls must fail, or null. */
    @Nullable
    String loss() {
        return verdict.loss();
    }

    boolean isChecked(int link) {
        return !unchecked.get(link) && isProven(link);
    }

    boolean isProven(int link) {
        return !unproven.get(link);
    }

    boolean hasUnprovenLink() {
        return !unproven.isEmpty();
    }

    /** Asks the unproven links for the evidence, which needs no leader. Repeats that after a pause. */
    void requestEvidence(long nowMillis) {
        if (evidence.session().equals(SessionId.NONE)) {
            requests.endAll();
            askedLink = NONE;
            unproven.clear();
        } else if (nowMillis >= nextRequestMillis) {
            nextRequestMillis = nowMillis + RewindVerdict.PAUSE_MILLIS;
            unproven.stream().forEach(link -> requests.ask(link, evidence.session()));
        }
    }

    boolean isProbe(PendingRead read) {
        return read == probe;
    }

    /** Begins a probe, unless one is in progress or has just ended without success. */
    void probe(long nowMillis) {
        if (probe == null && nowMillis >= nextProbeMillis) {
            probe = new PendingRead(
                    ReadLevel.LINEARIZABLE, ReleaseQuery.query(), nowMillis + timeoutMillis, new CompletableFuture<>());
            probe.requireSeen(seen);
            if (!evidence.session().equals(probedSession) || evidence.sequence() != probedSequence) {
                askedLink = NONE; // A report that is in flight can be older than the new evidence.
            }
            probedSession = evidence.session();
            probedSequence = evidence.sequence();
            reads.offer(probe);
        }
    }

    /** Takes the final answer to the probe, and the link that has sent it. */
    void onProbed(PendingRead read, ReadAnswer answer, int link, long nowMillis) {
        probe = null;
        nextProbeMillis = nowMillis + RewindVerdict.PAUSE_MILLIS;
        if (answer.status() == ReadStatus.THREW) {
            acceptAllLinks(); // A user whom a group denies this read would otherwise never learn why the commands fail.
        } else if (answer.status() == ReadStatus.ANSWERED && loss() != null) {
            onProbedDuringLoss(link, answer.slot());
        } else if (read.isTooOld(answer)) {
            onAnswer(read, answer);
            acceptAllLinks();
        } else if (answer.status() == ReadStatus.ANSWERED) {
            if (isProven(link) || evidence.session().equals(SessionId.NONE)) {
                onAnswer(read, answer);
                onPassed();
            } else {
                askedSlot = answer.slot(); // It may belong to a rewound log, so it does not count as seen.
                askAfterProbe(link);
            }
        }
    }

    private void askAfterProbe(int link) {
        if (link != askedLink) {
            isAskedEarly = requests.isOpen(link);
            askedLink = link;
            requests.ask(link, evidence.session());
        }
    }

    private void onPassed() {
        acceptAllLinks();
        nextProbeMillis = Long.MIN_VALUE;
    }

    /** Ends the check. During a loss, the verdict alone keeps the calls from the links. */
    private void acceptAllLinks() {
        unchecked.clear();
        unproven.clear();
        requests.endAll();
        askedLink = NONE;
    }

    private void onProbedDuringLoss(int link, long slot) {
        boolean isNew = unchecked.get(link);
        unchecked.clear();
        if (evidence.session().equals(SessionId.NONE)) {
            verdict.onAnswer(slot, isNew, seen.slot());
        } else {
            askedSlot = slot;
            hasNewConnection |= isNew;
            askAfterProbe(link);
        }
    }

    /** Takes the report of the node that has answered the probe. */
    private void decide(Attached attached) {
        if (!evidence.session().equals(probedSession) || evidence.sequence() != probedSequence) {
            nextProbeMillis = Long.MIN_VALUE; // The node need not have a command that is newer than the probe.
        } else if (evidence.isRefutedBy(attached)) {
            long missing = probedSequence - Math.max(1, attached.due() - 1);
            String what = missing > 0 ? missing + " acknowledged commands" : "the session";
            verdict.onLost("its log lacks " + what + " of this client", askedSlot);
            evidence.onLost(true);
            acceptAllLinks();
        } else {
            onPassed();
        }
    }

    private void onEvidence(Attached attached, long nowMillis) {
        SessionEvidence.Finding finding = evidence.onAttached(attached, nowMillis);
        if (finding == SessionEvidence.Finding.UNDECIDED) {
            verdict.onAnswer(askedSlot, hasNewConnection, seen.slot());
        } else if (finding == SessionEvidence.Finding.OWN_HISTORY && askedSlot >= seen.slot()) {
            verdict.reset();
        } else {
            verdict.onRewoundAnswer(askedSlot);
        }
        acceptAllLinks();
        hasNewConnection = false;
    }

    /** Takes the successful answer to a read. {@link RemoteReads} passes on an old one only if it is linearizable. */
    void onAnswer(PendingRead read, ReadAnswer answer) {
        if (loss() != null) {
            return;
        }
        if (read.isTooOld(answer)) {
            verdict.onLost(
                    "its log ends at slot " + answer.slot() + ", but had reached slot " + seen.slot(), answer.slot());
            evidence.onLost(false);
        } else {
            seen.observe(answer.slot());
            seen.onPlaced(read.unplacedWrite());
        }
    }

    /** Call it before the session gets the message. Ignores the stored results of a log that may be rewound. */
    void onResults(int link, Results results, long nowMillis) {
        if (loss() != null || requests.isOpen(link, results.session())) {
            return;
        }
        boolean isCurrent = results.session().equals(session.id());
        long highest = 0;
        for (SessionResult result : results.results()) {
            if (isCurrent) {
                evidence.onResult(results.session(), result, nowMillis);
            }
            Position position = result.position();
            if (position == null) {
                seen.onUnplacedWrite();
            } else {
                highest = Math.max(highest, position.slot());
            }
        }
        seen.observe(highest);
    }

    /** Call it before the session gets the message. */
    void onAttached(int link, Attached attached, long nowMillis) {
        if (requests.isOpen(link, attached.session())) {
            onReport(link, attached, nowMillis);
        } else if (loss() == null && attached.session().equals(session.id())) {
            evidence.onConfirmed(attached);
            if (attached.due() > session.firstOpenSequence()) {
                seen.onUnplacedWrite(); // The session ends these commands without their positions.
            }
        }
    }

    private void onReport(int link, Attached attached, long nowMillis) {
        requests.end(link);
        if (loss() == null && evidence.isShownBy(attached)) {
            unproven.clear(link);
        }
        if (link != askedLink) {
            return;
        }
        askedLink = NONE;
        if (isAskedEarly && (loss() != null || !isProven(link))) {
            askAfterProbe(link);
        } else if (loss() != null) {
            onEvidence(attached, nowMillis);
        } else {
            decide(attached);
        }
    }

    /** A node refuses the request of a user who may no longer write. That proves no loss. */
    void onEnded(int link, Ended ended) {
        if (requests.isOpen(link, ended.session())) {
            requests.end(link);
            if (link == askedLink && loss() == null) {
                onPassed();
            }
            askedLink = link == askedLink ? NONE : askedLink;
        }
    }

    void onOpened(int link) {
        unchecked.set(link, seen.slot() > 0);
        unproven.set(link, !evidence.session().equals(SessionId.NONE));
        nextRequestMillis = Long.MIN_VALUE;
    }

    void onClosed(int link) {
        unproven.clear(link);
        requests.end(link);
        askedLink = link == askedLink ? NONE : askedLink;
    }

    /** Keeps the slot, because a restored log begins above all earlier slots. */
    void onLogReplaced() {
        verdict.reset();
        evidence.forget();
        unproven.clear();
        requests.endAll();
        askedLink = NONE;
        hasNewConnection = false;
    }
}
