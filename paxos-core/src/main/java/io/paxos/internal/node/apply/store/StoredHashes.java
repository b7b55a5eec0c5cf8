// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.apply.store;

import io.paxos.internal.node.apply.StateDigest;
import io.paxos.internal.node.apply.StateHashChain.ResultsHash;
import io.paxos.model.SessionId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * Keeps the hashes of the latest results in the store, so that members still compare them after a restart. A restart
 * does not compute these results again, but their effects stay in the store. Used only by the applying thread.
 *
 * <pre>
 *   interval      version u8 | slot u64 | author 2 × u64 | release u32 | flags u8 | results u64
 *   comparisons   (slot u64 | release u32 | flags u8 | log u64 | results u64) × entries
 * </pre>
 *
 * <p>Older library versions keep these values, but do not update them. So both count only if the interval has the
 * store's slot.
 */
public final class StoredHashes {
    /** Maximum number of comparison slots whose hashes the store keeps. */
    static final int COMPARISONS_MAX = 64;

    private static final long INTERVAL_KEY = -1_025;
    private static final long COMPARISONS_KEY = -1_026;
    private static final byte VERSION = 1;
    private static final int INTERVAL_BYTES = 2 + Integer.BYTES + 4 * Long.BYTES;
    private static final int COMPARISON_BYTES = 1 + Integer.BYTES + 3 * Long.BYTES;

    private static final int HAS_LOG = 1;
    private static final int HAS_RESULTS = 2;
    private static final int IS_INHERITED = 4;
    private static final int HAS_EVENTS = 8;

    private final SessionId author;
    private final int release;
    private final ArrayDeque<StateDigest> comparisons = new ArrayDeque<>();
    private boolean areComparisonsStored;
    private ResultsHash loadedInterval = ResultsHash.UNKNOWN;

    /** @param author the session of this node, which identifies its directory */
    public StoredHashes(SessionId author, int release) {
        this.author = author;
        this.release = release;
    }

    void load(StoreMetadata metadata) throws IOException {
        ByteBuffer in = metadata.readOptional(INTERVAL_KEY);
        if (in.remaining() != INTERVAL_BYTES
                || in.get() != VERSION
                || in.getLong() != metadata.head().slot()) {
            return;
        }
        long owner = in.getLong();
        long tag = in.getLong();
        boolean isOwn = owner == author.owner() && tag == author.tag();
        if (in.getInt() == release) {
            int flags = in.get();
            loadedInterval = new ResultsHash(readHash(in, flags & HAS_RESULTS), !isOwn || (flags & IS_INHERITED) != 0);
        }
        if (isOwn) {
            loadComparisons(metadata.readOptional(COMPARISONS_KEY));
        }
    }

    private void loadComparisons(ByteBuffer in) {
        while (in.remaining() >= COMPARISON_BYTES) {
            long slot = in.getLong();
            int releaseOfSlot = in.getInt();
            int flags = in.get();
            add(new StateDigest(
                    slot,
                    releaseOfSlot,
                    readHash(in, flags & HAS_LOG),
                    readHash(in, flags & HAS_RESULTS),
                    OptionalLong.empty(),
                    (flags & IS_INHERITED) != 0,
                    (flags & HAS_EVENTS) != 0));
        }
    }

    private static OptionalLong readHash(ByteBuffer in, int flag) {
        long hash = in.getLong();
        return flag == 0 ? OptionalLong.empty() : OptionalLong.of(hash);
    }

    /** Returns the hash of the interval's results up to the slot at which the store was opened. */
    public ResultsHash loadedInterval() {
        return loadedInterval;
    }

    /** Returns the hashes of the latest comparison slots, oldest first. */
    public List<StateDigest> comparisons() {
        return List.copyOf(comparisons);
    }

    /** Ignores the hashes of a state machine with a digest and no events: the next digest reveals the difference. */
    public void add(StateDigest digest) {
        if (digest.digest().isPresent() && !digest.hasEvents()) {
            return;
        }
        comparisons.add(digest);
        if (comparisons.size() > COMPARISONS_MAX) {
            comparisons.remove();
        }
        areComparisonsStored = false;
    }

    /** Returns the metadata for the commit that ends with the slot. */
    Map<Long, byte[]> takeChanges(long slot, ResultsHash interval) {
        Map<Long, byte[]> changes = new TreeMap<>();
        ByteBuffer out = StoreMetadata.newValue(INTERVAL_BYTES).put(VERSION).putLong(slot);
        out.putLong(author.owner()).putLong(author.tag()).putInt(release);
        out.put((byte) (flagOf(interval.value(), HAS_RESULTS) | (interval.isInherited() ? IS_INHERITED : 0)));
        StoreMetadata.put(changes, INTERVAL_KEY, out.putLong(interval.value().orElse(0)));
        if (!areComparisonsStored) {
            StoreMetadata.put(changes, COMPARISONS_KEY, encodeComparisons());
            areComparisonsStored = true;
        }
        return changes;
    }

    private ByteBuffer encodeComparisons() {
        ByteBuffer out = StoreMetadata.newValue(comparisons.size() * COMPARISON_BYTES);
        for (StateDigest each : comparisons) {
            int flags = flagOf(each.log(), HAS_LOG)
                    | flagOf(each.results(), HAS_RESULTS)
                    | (each.isInherited() ? IS_INHERITED : 0)
                    | (each.hasEvents() ? HAS_EVENTS : 0);
            out.putLong(each.slot()).putInt(each.release()).put((byte) flags);
            out.putLong(each.log().orElse(0));
            out.putLong(each.results().orElse(0));
        }
        return out;
    }

    private static int flagOf(OptionalLong hash, int flag) {
        return hash.isPresent() ? flag : 0;
    }
}
