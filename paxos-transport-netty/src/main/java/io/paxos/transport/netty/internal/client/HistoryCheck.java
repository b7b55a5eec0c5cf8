// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.client;

import io.paxos.ReadLevel;
import io.paxos.internal.facade.ReleaseQuery;
import io.paxos.internal.facade.SeenSlot;
import io.paxos.internal.node.client.ClientSession;
import io.paxos.internal.session.SessionResult;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import io.paxos.transport.netty.internal.wire.ClientMessage.Attach;
import io.paxos.transport.netty.internal.wire.ClientMessage.Attached;
import io.paxos.transport.netty.internal.wire.ClientMessage.Detach;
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
 * <p>Other clients may have filled a rewound log up to that slot already. So the probed node must also know the latest
 * command of the client's session, if it knows that session.
 *
 * <p>During a loss, each probed node is also asked for the {@link SessionEvidence}. The slots decide only if that
 * evidence cannot.
 */
final class HistoryCheck {
    private static final int NONE = NodeSelector.NONE;

    final SeenSlot seen = new SeenSlot();
    private final RewindVerdict verdict = new RewindVerdict();
    private final BitSet unchecked = new BitSet();
    private final RemoteReads reads;
    private final ClientSession session;
    private final List<? extends NodeLink> links;
    private final SessionEvidence evidence;
    private final long timeoutMillis;

    private @Nullable PendingRead probe;
    private long nextProbeMillis = Long.MIN_VALUE;

    // The session when the last probe began.
    private SessionId probedSession = SessionId.NONE;
    private long probedSequence;

    /** The link that has answered the last probe, until its next {@link Attached}. */
    private int probedLink = NONE;

    /** The link that was asked for the evidence, until it answers. */
    private int askedLink = NONE;

    /** The slot with which that link has answered the probe. */
    private long askedSlot;

    /** Whether a new connection has answered a probe that still awaits its verdict. */
    private boolean hasNewConnection;

    HistoryCheck(RemoteReads reads, ClientSession session, List<? extends NodeLink> links, ClientSettings settings) {
        this.reads = reads;
        this.session = session;
        this.links = links;
        this.evidence = new SessionEvidence(settings.sessionSettings().sessionTimeoutMillis());
        this.timeoutMillis = settings.timeoutMillis();
    }

    /** Returns why all calls must fail, or null. */
    @Nullable
    String loss() {
        return verdict.loss();
    }

    boolean isChecked(int link) {
        return !unchecked.get(link);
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
            probedSession = session.id();
            probedSequence = session.firstOpenSequence();
            reads.offer(probe);
        }
    }

    /**
     * Takes the final answer to the probe.
     *
     * @param hasHome whether the session is at a node. That node may have confirmed it before this answer
     */
    void onProbed(PendingRead read, ReadAnswer answer, boolean hasHome, long nowMillis) {
        probe = null;
        boolean isAnswered = answer.status() == ReadStatus.ANSWERED;
        if (isAnswered && loss() != null) {
            onProbedDuringLoss(read.node(), answer.slot());
        } else if (isAnswered) {
            onAnswer(read, answer);
            probedLink = hasHome ? NONE : read.node();
        }
        // A user whom a group denies this read would otherwise never learn why the commands fail.
        if (isAnswered || answer.status() == ReadStatus.THREW) {
            unchecked.clear();
        }
        if (!isAnswered || loss() != null) {
            nextProbeMillis = nowMillis + RewindVerdict.PAUSE_MILLIS;
        }
    }

    private void onProbedDuringLoss(int link, long slot) {
        if (evidence.session().equals(SessionId.NONE)) {
            verdict.onAnswer(slot, unchecked.get(link), seen.slot());
        } else {
            askedLink = link;
            askedSlot = slot;
            hasNewConnection |= unchecked.get(link);
            links.get(link).send(new Attach(evidence.session(), ClientSession.BOOT));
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
        askedLink = NONE;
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
    void onResults(Results results, long nowMillis) {
        if (loss() != null) {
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
        if (loss() != null) {
            if (link == askedLink && attached.session().equals(evidence.session())) {
                links.get(link).send(new Detach(attached.session()));
                onEvidence(attached, nowMillis);
            }
            return;
        }
        if (attached.due() > session.firstOpenSequence()) {
            seen.onUnplacedWrite(); // The session ends these commands without their positions.
        }
        if (link != probedLink) {
            return;
        }
        probedLink = NONE;
        boolean isOpenThere = attached.due() > 1;
        if (attached.session().equals(probedSession) && isOpenThere && attached.due() < probedSequence) {
            long missing = probedSequence - attached.due();
            verdict.onLost("its log lacks " + missing + " acknowledged commands of this client", seen.slot());
            evidence.onLost(true);
        }
    }

    void onOpened(int link) {
        unchecked.set(link, seen.slot() > 0);
        probedLink = link == probedLink ? NONE : probedLink;
        askedLink = link == askedLink ? NONE : askedLink;
    }

    /** Keeps the slot, because a restored log begins above all earlier slots. */
    void onLogReplaced() {
        verdict.reset();
        evidence.forget();
        askedLink = NONE;
        hasNewConnection = false;
    }
}
