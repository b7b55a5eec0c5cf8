// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.state;

import io.paxos.model.Entry;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Lets each node win contended rows in turn. With retries alone, the node with the shortest round trip always wins.
 * Turns serve only fairness: they make updates lose, and never let one commit.
 *
 * <pre>
 *   none ──an update loses repeatedly──▶ queued ──no earlier turn overlaps──▶ active
 *   active ──a retry that was captured during it, or its time has passed──▶ none
 * </pre>
 *
 * <p>Each node has at most one turn. Only the first node that is queued for a key may write it. The time of a node's
 * turn doubles after each expiry, so that a distant node wins too. A dead node blocks its rows only once.
 *
 * <p>Each call of a remote client counts as a node of its own. It sends nothing after its end, so that end also ends
 * its turn. Such calls get only half of the places, and so cannot keep a member from its turn.
 */
final class RowTurns {
    static final long MILLIS_MIN = 200;
    static final long MILLIS_MAX = 3_200;

    private static final int REMOTE_CALLS_MAX = MemberBudgets.NODES_MAX / 2;
    private static final long INACTIVE = -1;

    private static final class Turn {
        final int node;
        final KeySpans keys = new KeySpans();

        /** The first version of the state in which the turn is active, or {@link #INACTIVE}. */
        long sinceVersion = INACTIVE;

        long sinceMillis;

        Turn(int node) {
            this.node = node;
        }
    }

    private final List<Turn> queue = new ArrayList<>();

    /** The duration of a node's next turn, if it is longer than the minimum. */
    private final TreeMap<Integer, Long> longerMillis = new TreeMap<>();

    private boolean hasChanged;

    boolean isEmpty() {
        return queue.isEmpty();
    }

    /** Returns whether another node has precedence for this key. */
    boolean excludes(int node, byte[] key) {
        for (Turn turn : queue) {
            if (turn.keys.contains(key)) {
                return turn.node != node;
            }
        }
        return false;
    }

    boolean hasTurn(int node) {
        return turnOf(node) != null;
    }

    boolean hasActiveTurn(int node) {
        Turn turn = turnOf(node);
        return turn != null && turn.sinceVersion != INACTIVE;
    }

    /** Ends the turns whose time has passed. */
    void expire(long nowMillis) {
        for (int i = queue.size() - 1; i >= 0; i--) {
            Turn turn = queue.get(i);
            long millis = longerMillis.getOrDefault(turn.node, MILLIS_MIN);
            if (turn.sinceVersion != INACTIVE && nowMillis - turn.sinceMillis >= millis) {
                end(turn, 2 * millis);
            }
        }
    }

    /** Ends the sender's turn if this batch has used it, and queues its updates that have lost again. */
    void afterBatch(UpdateBatch batch, List<UpdateVerdict> verdicts, long nowMillis) {
        int node = batch.sender().node();
        Turn turn = turnOf(node);
        if (batch.sender().isRemote() && verdicts.getFirst().kind() != UpdateVerdict.Kind.LOST) {
            hasChanged |= queue.remove(turn);
            longerMillis.remove(node);
            return;
        }
        if (turn != null
                && turn.sinceVersion != INACTIVE
                && batch.version() >= turn.sinceVersion
                && batch.updates().stream().anyMatch(UpdateRecord::wantsTurn)) {
            end(turn, 2 * (nowMillis - turn.sinceMillis));
        }
        for (int i = 0; i < verdicts.size(); i++) {
            UpdateRecord update = batch.updates().get(i);
            if (update.wantsTurn() && verdicts.get(i).kind() == UpdateVerdict.Kind.LOST) {
                enqueue(batch.sender(), update);
            }
        }
    }

    private void enqueue(BatchSender sender, UpdateRecord update) {
        Turn turn = turnOf(sender.node());
        if (turn == null && queue.size() < (sender.isRemote() ? REMOTE_CALLS_MAX : MemberBudgets.NODES_MAX)) {
            turn = new Turn(sender.node());
            queue.add(turn);
        }
        if (turn != null) {
            update.addKeysTo(turn.keys);
            hasChanged = true;
        }
    }

    private @Nullable Turn turnOf(int node) {
        for (Turn turn : queue) {
            if (turn.node == node) {
                return turn;
            }
        }
        return null;
    }

    private void end(Turn turn, long nextMillis) {
        queue.remove(turn);
        longerMillis.remove(turn.node);
        SortedMap<Integer, Long> ofRemoteCalls = longerMillis.tailMap(BatchSender.REMOTE_NUMBER_MIN);
        if (ofRemoteCalls.size() >= REMOTE_CALLS_MAX) {
            ofRemoteCalls.clear(); // Most belong to callers that have vanished.
        }
        if (nextMillis > MILLIS_MIN && longerMillis.size() < MemberBudgets.NODES_MAX) {
            longerMillis.put(turn.node, Math.min(nextMillis, MILLIS_MAX));
        }
        hasChanged = true;
    }

    /** Finishes a command. An earlier turn can have gained keys, so a later one can also become inactive again. */
    void activate(Entry entry, long version) {
        for (int i = 0; hasChanged && i < queue.size(); i++) {
            Turn turn = queue.get(i);
            if (queue.subList(0, i).stream().anyMatch(earlier -> earlier.keys.overlaps(turn.keys))) {
                turn.sinceVersion = INACTIVE;
            } else if (turn.sinceVersion == INACTIVE) {
                turn.sinceVersion = version;
                turn.sinceMillis = entry.agreedTimeMillis();
            }
        }
        hasChanged = false;
    }

    void writeTo(DataOutput out) throws IOException {
        out.writeInt(queue.size());
        for (Turn turn : queue) {
            out.writeInt(turn.node);
            out.writeLong(turn.sinceVersion);
            out.writeLong(turn.sinceMillis);
            List<KeySpan> spans = turn.keys.toList();
            out.writeInt(spans.size());
            for (KeySpan span : spans) {
                SnapshotFields.writeBytes(out, span.from());
                SnapshotFields.writeBytes(out, span.to());
            }
        }
        SnapshotFields.writeByNode(out, longerMillis);
    }

    void readFrom(DataInput in) throws IOException {
        for (int left = SnapshotFields.readCount(in, "turns", MemberBudgets.NODES_MAX); left > 0; left--) {
            Turn turn = new Turn(in.readInt());
            turn.sinceVersion = in.readLong();
            turn.sinceMillis = in.readLong();
            for (int spans = SnapshotFields.readCount(in, "spans", KeySpans.SPANS_MAX); spans > 0; spans--) {
                byte[] from = SnapshotFields.readBytes(in, "span", RowKeys.BYTES_MAX + 1);
                turn.keys.add(new KeySpan(from, SnapshotFields.readBytes(in, "span", RowKeys.BYTES_MAX + 1)));
            }
            queue.add(turn);
        }
        longerMillis.putAll(SnapshotFields.readByNode(in));
    }
}
