// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.apply.store;

import io.paxos.model.FoundingId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/**
 * The node's metadata in one open store. Used only by the applying thread.
 *
 * <pre>
 *   key 0        the {@link StoreHead}                             written by every commit
 *   key -1, -2…  the {@link StoreBase}, in pieces                  written before a flush
 *   key 1, 2…    the {@link ResultBatches}, one for each commit    deleted when the base covers them
 *   key -1025…   the {@link StoredHashes}                          written with each result batch
 *   key -1027    a slot u64, and the group's range after it         written when the range changes
 * </pre>
 *
 * <p>The base and the later result batches determine the node's tables at the store's slot, without the state machine.
 * Each value ends with a CRC32C of its key and content.
 */
final class StoreMetadata {
    private static final long HEAD_KEY = 0;
    private static final int PIECE_BYTES_MAX = 1 << 20;

    /** Maximum number of obsolete result batches that one commit deletes. */
    private static final int DELETIONS_MAX = 16;

    private static final int DELETIONS_BEFORE_COPY_MAX = 4_096;
    private static final byte[] DELETED = new byte[0];

    private final StoreDirectory store;
    private StoreHead head;

    private StoreMetadata(StoreDirectory store, StoreHead head) {
        this.store = store;
        this.head = head;
    }

    /** Returns the metadata of a new store. It is stored with the first commit. */
    static StoreMetadata ofEmpty(StoreDirectory store) {
        return new StoreMetadata(store, StoreHead.EMPTY);
    }

    static StoreMetadata load(StoreDirectory store) throws IOException {
        ByteBuffer content = read(store, HEAD_KEY);
        try {
            return new StoreMetadata(store, StoreHead.decode(content));
        } catch (IOException unusable) {
            throw new IOException(store + " " + unusable.getMessage(), unusable);
        }
    }

    StoreHead head() {
        return head;
    }

    // ---- writing --------------------------------------------------------------------------------------------

    /** Commits the open transaction without a change of the metadata. */
    void commitState() throws IOException {
        commit(new TreeMap<>(), head);
    }

    /**
     * Commits the open transaction, with the result batch of its slots.
     *
     * @param changes further values of this commit; the method adds its own
     */
    void commitBatch(FoundingId founding, List<StoredSlot> slots, Map<Long, byte[]> changes) throws IOException {
        long lastSlot = slots.get(slots.size() - 1).slot();
        ByteBuffer batch =
                newValue(slots.stream().mapToInt(StoredSlot::encodedLength).sum());
        slots.forEach(stored -> stored.encode(batch));
        put(changes, head.nextBatch(), batch);
        commit(
                changes,
                new StoreHead(
                        founding,
                        lastSlot,
                        head.baseSlot(),
                        head.basePieces(),
                        deleteObsolete(changes, DELETIONS_MAX),
                        head.batchAfterBase(),
                        head.nextBatch() + 1));
    }

    /** Deletes the result batches that the base covers at once, so that a copy does not include them. */
    void commitDeletions() throws IOException {
        if (head.oldestBatch() < head.batchAfterBase()) {
            TreeMap<Long, byte[]> changes = new TreeMap<>();
            commit(
                    changes,
                    new StoreHead(
                            head.founding(),
                            head.slot(),
                            head.baseSlot(),
                            head.basePieces(),
                            deleteObsolete(changes, DELETIONS_BEFORE_COPY_MAX),
                            head.batchAfterBase(),
                            head.nextBatch()));
        }
    }

    /** Returns the oldest result batch that remains. */
    private long deleteObsolete(Map<Long, byte[]> changes, int batchesMax) {
        long end = Math.min(head.batchAfterBase(), head.oldestBatch() + batchesMax);
        for (long key = head.oldestBatch(); key < end; key++) {
            changes.put(key, DELETED);
        }
        return end;
    }

    /** Commits the open transaction, with a new base. The store's slot rises to the base, and never falls. */
    void commitBase(FoundingId founding, StoreBase base) throws IOException {
        TreeMap<Long, byte[]> changes = new TreeMap<>();
        ByteBuffer tables = ByteBuffer.wrap(base.tables());
        int pieces = 0;
        do {
            int timeBytes = pieces == 0 ? Long.BYTES : 0;
            int length = Math.min(PIECE_BYTES_MAX - timeBytes, tables.remaining());
            ByteBuffer piece = newValue(timeBytes + length);
            if (pieces++ == 0) {
                piece.putLong(base.agreedTimeMillis());
            }
            put(changes, -pieces, piece.put(base.tables(), tables.position(), length));
            tables.position(tables.position() + length);
        } while (tables.hasRemaining());
        for (long unused = pieces + 1L; unused <= head.basePieces(); unused++) {
            changes.put(-unused, DELETED);
        }
        long slot = Math.max(head.slot(), base.slot());
        commit(
                changes,
                new StoreHead(
                        founding, slot, base.slot(), pieces, head.oldestBatch(), base.batchAfter(), head.nextBatch()));
    }

    private void commit(Map<Long, byte[]> changes, StoreHead next) throws IOException {
        byte[] encoded = next.encode();
        put(changes, HEAD_KEY, newValue(encoded.length).put(encoded));
        store.commit(Collections.unmodifiableMap(changes));
        head = next;
    }

    /** Returns a buffer with space for the checksum, so that large content is not copied again. */
    static ByteBuffer newValue(int contentBytes) {
        return ByteBuffer.allocate(contentBytes + Integer.BYTES);
    }

    /** @param value from {@link #newValue}, and filled with its content */
    @SuppressWarnings("ByteBufferBackingArray") // newValue has allocated it
    static void put(Map<Long, byte[]> changes, long key, ByteBuffer value) {
        value.putInt(checksumOf(key, value.duplicate().flip()));
        changes.put(key, value.array());
    }

    private static int checksumOf(long key, ByteBuffer content) {
        CRC32C checksum = new CRC32C();
        checksum.update(ByteBuffer.allocate(Long.BYTES).putLong(0, key));
        checksum.update(content.duplicate());
        return (int) checksum.getValue();
    }

    // ---- reading --------------------------------------------------------------------------------------------

    StoreBase readBase() throws IOException {
        if (head.basePieces() == 0) {
            return new StoreBase(0, 0, new byte[0], head.batchAfterBase());
        }
        List<ByteBuffer> pieces = new ArrayList<>();
        for (long piece = 1; piece <= head.basePieces(); piece++) {
            pieces.add(read(store, -piece));
        }
        if (pieces.get(0).remaining() < Long.BYTES) {
            throw new IOException(store + " has a malformed base; move it away, and the node fetches the state");
        }
        long agreedTimeMillis = pieces.get(0).getLong();
        ByteBuffer tables = ByteBuffer.allocate(
                pieces.stream().mapToInt(ByteBuffer::remaining).sum());
        pieces.forEach(tables::put);
        return new StoreBase(head.baseSlot(), agreedTimeMillis, tables.array(), head.batchAfterBase());
    }

    ByteBuffer readBatch(long number) throws IOException {
        return read(store, number);
    }

    /** Returns no bytes if the key is missing. */
    ByteBuffer readOptional(long key) throws IOException {
        return store.metadata(key) == null ? ByteBuffer.allocate(0) : read(store, key);
    }

    private static ByteBuffer read(StoreDirectory store, long key) throws IOException {
        byte[] value = store.metadata(key);
        if (value == null || value.length < Integer.BYTES) {
            throw new IOException(store + " has no metadata under the key " + key
                    + "; commit must store it with the state. If the store is damaged, move it away");
        }
        ByteBuffer content = ByteBuffer.wrap(value, 0, value.length - Integer.BYTES);
        if (checksumOf(key, content) != ByteBuffer.wrap(value).getInt(content.limit())) {
            throw new IOException(store + " has damaged metadata under the key " + key
                    + "; move it away, and the node fetches the state");
        }
        return content;
    }
}
