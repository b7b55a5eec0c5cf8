// SPDX-License-Identifier: Apache-2.0
package io.paxos.host;

import io.paxos.message.Message;
import io.paxos.message.Message.Heartbeat;
import io.paxos.message.Message.HeartbeatAck;
import io.paxos.protocol.Timing;
import org.jspecify.annotations.Nullable;

/**
 * Decides how long a hosted replica needs no tick. Only the thread that runs its core uses it.
 *
 * <p>A replica is <em>idle</em> if it has no work, and has exchanged only unchanged heartbeats and their
 * acknowledgements for an election timeout plus a retransmission. Every retry would have sent a message by then.
 *
 * <p>An idle leader whose heartbeat all peers have answered sleeps until the next one. An idle follower sleeps until
 * the next heartbeat is overdue. Election timeouts are at least three heartbeats, so a sleep never delays an election.
 */
final class IdleDetector {
    /** Keeps a sleep below the time after which the runtime reports a core as stalled. */
    static final long SLEEP_MILLIS_MAX = 400;

    private final long quietMillisMin;
    private final long leaderSleepMillis;
    private final long followerSleepMillis;

    private @Nullable Heartbeat heartbeat;
    private boolean isOwnHeartbeat;
    private long heartbeatAtMillis;
    private int missingAcks;
    private long activeAtMillis;

    // These fields describe the current iteration.
    private int quietInputs;
    private boolean hasNewHeartbeat;
    private boolean isActive = true;

    IdleDetector(Timing timing, long tickMillis) {
        this.quietMillisMin = timing.electionTimeoutMaxMillis() + timing.retransmitMillis();
        // A core runs a little after its tick. So the last tick before the heartbeat is due may have to send it.
        this.leaderSleepMillis = timing.heartbeatMillis() - tickMillis;
        // A leader sends a heartbeat up to one tick late, and its delivery varies too.
        this.followerSleepMillis = timing.heartbeatMillis() + 2 * tickMillis;
    }

    void onSent(Message message) {
        if (message instanceof Heartbeat sent) {
            if (!sent.equals(heartbeat)) {
                onHeartbeat(sent, true);
            }
            missingAcks++;
        } else if (!(message instanceof HeartbeatAck ack && confirmsHeartbeat(ack))) {
            isActive = true;
        }
    }

    void onReceived(Message message) {
        if (message instanceof Heartbeat received) {
            onHeartbeat(received, false);
            quietInputs++;
        } else if (message instanceof HeartbeatAck ack && confirmsHeartbeat(ack)) {
            missingAcks -= heartbeat != null && ack.sequence() == heartbeat.sequence() ? 1 : 0;
            quietInputs++;
        }
    }

    private void onHeartbeat(Heartbeat next, boolean isOwn) {
        isActive |= heartbeat == null
                || !next.hasQuorum()
                || !next.ballot().equals(heartbeat.ballot())
                || next.knownChosen() != heartbeat.knownChosen();
        heartbeat = next;
        isOwnHeartbeat = isOwn;
        hasNewHeartbeat = true;
        missingAcks = 0;
    }

    private boolean confirmsHeartbeat(HeartbeatAck ack) {
        return heartbeat != null
                && ack.promised().equals(heartbeat.ballot())
                && ack.knownChosen() == heartbeat.knownChosen();
    }

    /**
     * Ends an iteration.
     *
     * @param inputs the number of its inputs, including messages
     * @param hasWork whether the replica is not ready, or has an open request or a backlog
     * @return the milliseconds for which the replica needs no tick, or 0
     */
    long endIteration(long nowMillis, int inputs, boolean hasWork) {
        if (isActive || hasWork || inputs > quietInputs) {
            activeAtMillis = nowMillis;
        }
        if (hasNewHeartbeat) {
            heartbeatAtMillis = nowMillis;
        }
        quietInputs = 0;
        hasNewHeartbeat = false;
        isActive = false;
        if (heartbeat == null || missingAcks > 0 || nowMillis - activeAtMillis < quietMillisMin) {
            return 0;
        }
        long endMillis = heartbeatAtMillis + (isOwnHeartbeat ? leaderSleepMillis : followerSleepMillis);
        return Math.max(0, Math.min(SLEEP_MILLIS_MAX, endMillis - nowMillis));
    }
}
