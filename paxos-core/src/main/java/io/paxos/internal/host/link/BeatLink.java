// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.link;

import io.paxos.internal.message.Claim;
import io.paxos.internal.message.Message.Beat;
import io.paxos.internal.protocol.HostView;
import io.paxos.internal.protocol.Timing;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The beats between this host and one peer.
 * <pre>
 *   SILENT ── a beat answers a new own beat ──▶ ALIVE ── no beat, or no new answer, within the timeout ──▶ SILENT
 *   ALIVE ── the transport reports that the peer's process has ended ──▶ SILENT
 * </pre>
 *
 * <p>A partition in one direction thus ends {@code ALIVE} on both sides. The peer's claims count only in that state.
 * They survive a silence, because the missed changes follow. They never survive the peer's process.
 */
final class BeatLink {
    enum State {
        SILENT,
        ALIVE
    }

    private static final int BEATS_PER_ROUND_MAX = 64;
    private static final long NEVER = Long.MIN_VALUE / 2;

    final OutgoingClaims outgoing = new OutgoingClaims();

    /** The groups for which the peer has a notice instead of a claim; see {@link HostBeats}. */
    final Set<Integer> noticedGroups = new TreeSet<>();

    private final long process;
    private final Map<Integer, Claim> claims = new TreeMap<>();
    private State state = State.SILENT;
    private HostView.Load load = HostView.Load.LIGHT;
    private Beat.Count received = new Beat.Count(0, 0, 0);
    private long peerBoot;
    private long sentBeat;
    private long answeredBeat;
    private long sentMillis = NEVER;
    private long receivedMillis = NEVER;
    private long answeredMillis = NEVER;

    BeatLink(long process) {
        this.process = process;
    }

    /** @param changed receives the groups whose claim may have changed */
    void receive(Beat beat, long boot, long nowMillis, IntConsumer changed) {
        if (beat.sent().process() != received.process()) {
            if (state == State.ALIVE && boot <= peerBoot) {
                return; // This may be a late beat of an earlier process.
            }
            List<Integer> groups = List.copyOf(claims.keySet());
            claims.clear();
            groups.forEach(changed::accept);
            received = new Beat.Count(beat.sent().process(), 0, 0);
            peerBoot = boot;
        }
        if (beat.sent().beat() > received.beat()) {
            receivedMillis = nowMillis;
            load = new HostView.Load(beat.isCrowded(), beat.isLagging());
            onAnswer(beat.received(), nowMillis);
        }
        long change = received.change();
        if (beat.afterChange() <= change && beat.sent().change() > change) {
            change = beat.sent().change();
            for (Claim.OfGroup each : beat.claims()) {
                claims.compute(
                        each.group(), (group, old) -> each.claim().state() == Claim.State.ABSENT ? null : each.claim());
                changed.accept(each.group());
            }
        }
        received = new Beat.Count(
                received.process(), Math.max(received.beat(), beat.sent().beat()), change);
    }

    private void onAnswer(Beat.Count answer, long nowMillis) {
        boolean isForThisProcess = answer.process() == process;
        outgoing.onAcknowledged(isForThisProcess ? answer.change() : 0, nowMillis);
        if (isForThisProcess && answer.beat() > answeredBeat) {
            answeredBeat = answer.beat();
            answeredMillis = nowMillis;
        }
    }

    /** Ends the claims at the next {@link #updateState}. Returns false if a later process of the peer is known. */
    boolean onEnded(long boot) {
        if (boot >= peerBoot) {
            receivedMillis = NEVER;
        }
        return boot >= peerBoot;
    }

    /** Records that the peer's next beat waits behind data that is still arriving. */
    void onBacklog(long nowMillis) {
        receivedMillis = nowMillis;
    }

    /** Returns whether the state has changed. A longer timeout alone never ends a silence. */
    boolean updateState(long timeoutMillis, long nowMillis) {
        State before = state;
        boolean isAlive = nowMillis - receivedMillis < timeoutMillis && nowMillis - answeredMillis < 2 * timeoutMillis;
        state = isAlive ? State.ALIVE : State.SILENT;
        if (state != State.ALIVE) {
            answeredMillis = NEVER;
        }
        return state != before;
    }

    /** Returns the beats that are due: three per election timeout, or one round per heartbeat while claims change. */
    List<Beat> poll(Timing timing, HostView.Load own, long nowMillis) {
        outgoing.repeatIfOverdue(own.stretch(timing.electionTimeoutMinMillis()), nowMillis);
        long intervalMillis = outgoing.hasUnsent() ? timing.heartbeatMillis() : timing.electionTimeoutMinMillis() / 3;
        if (nowMillis - sentMillis < intervalMillis) {
            return List.of();
        }
        sentMillis = nowMillis;
        List<Beat> beats = new ArrayList<>();
        do {
            OutgoingClaims.Page page = outgoing.nextPage();
            var sent = new Beat.Count(process, ++sentBeat, page.lastChange());
            beats.add(new Beat(sent, received, own.isCrowded(), own.isLagging(), page.afterChange(), page.claims()));
        } while (outgoing.hasUnsent() && state == State.ALIVE && beats.size() < BEATS_PER_ROUND_MAX);
        return Collections.unmodifiableList(beats);
    }

    State state() {
        return state;
    }

    @Nullable
    Claim claimOf(int group) {
        return state == State.ALIVE ? claims.get(group) : null;
    }

    /** Returns whether the peer's last claim is idle, even if the link is silent. */
    boolean isIdle(int group) {
        return claims.getOrDefault(group, Claim.NONE).state() == Claim.State.IDLE;
    }

    HostView.Load load() {
        return state == State.ALIVE ? load : HostView.Load.LIGHT;
    }
}
