// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.routed;

import io.paxos.internal.host.relay.AnswerLimit;
import io.paxos.internal.host.relay.Relay;
import io.paxos.internal.host.runtime.RelayThread;
import io.paxos.internal.node.callback.HeapBudget;

/**
 * Keeps the results and answers that pass a host's relay within the {@link HeapBudget}.
 *
 * <pre>
 *   replica ──▶ the relay's inputs ──▶ stream to another host       counted as served
 *                       └────────────▶ callbacks of this host       counted as waiting
 * </pre>
 *
 * <p>The two accounts are separate, so that a stalled host does not make this one refuse its own callers.
 */
final class RelayedResults implements AnswerLimit {
    /** A stream that moves at full speed holds about this much. */
    private static final long STREAM_BYTES = 4 << 20;

    final HeapBudget.Account waiting = HeapBudget.RESULTS.open();

    private final HeapBudget.Account served = HeapBudget.RESULTS.open(STREAM_BYTES);
    private final RelayThread thread;

    // Only the relay's inputs and runs use these fields.
    private long takenBytes;
    private long streamBytes;

    RelayedResults(RelayThread thread) {
        this.thread = thread;
    }

    /** Counts a result twice until its callback returns, because the future gets a copy. */
    Runnable holdDuring(Runnable callback, int bytes) {
        return waiting.holdDuring(callback, 2L * bytes);
    }

    @Override
    public boolean tryKeep(long bytes) {
        return served.tryKeep(bytes);
    }

    /** Slows the replica down if the receivers fall behind. */
    @Override
    public void onPassed(long bytes) {
        if (bytes <= HeapBudget.CALL_BYTES) {
            return;
        }
        served.add(bytes);
        thread.execute(() -> takenBytes += bytes);
        if (!thread.isHeldByCurrentThread()) {
            served.awaitSpace();
            waiting.awaitSpace();
        }
    }

    /** Follows each run of the relay. */
    void afterRun(Relay relay) {
        count(relay);
        if (served.isOverdrawn() && streamBytes > HeapBudget.BYTES_MAX) {
            relay.endSlowestCaller();
            count(relay);
        }
    }

    /** The messages of a stream are large arrays. The heap can need twice their size. */
    private void count(Relay relay) {
        long backlogBytes = 2 * relay.answerBacklogBytes();
        if (backlogBytes != streamBytes || takenBytes > 0) {
            served.add(backlogBytes - streamBytes - takenBytes);
            streamBytes = backlogBytes;
            takenBytes = 0;
        }
    }

    /** Returns whether the host must refuse new calls. */
    boolean lacksSpace() {
        return waiting.mustRefuse();
    }

    void close() {
        served.close();
        waiting.close();
    }
}
