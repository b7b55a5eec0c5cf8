// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.store;

import io.paxos.Snapshot;
import io.paxos.internal.store.CapturableMap;
import io.paxos.model.HashSlotRange;
import java.io.DataInput;
import java.io.IOException;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state of {@code WATCH}, which lets all nodes agree whether a transaction runs.
 *
 * <p>Each {@code WATCH} gets a serial number, its <em>ticket</em>. A table maps each key to the first ticket that
 * watched its current value. Any change of the key removes the entry, and a later {@code WATCH} adds a higher ticket. A
 * key is thus unchanged since ticket t if it has an entry, and that entry is at most t.
 *
 * <p>When the table is full, it is cleared. Open transactions then fail as if their keys had changed, and their clients
 * retry.
 */
public final class WatchedKeys {

    /**
     * Maximum size of the table, in bytes. Never change it: replaying an existing log could then abort different
     * transactions.
     */
    static final long BYTES_MAX = 16 << 20;

    /** A ticket for which every key counts as changed. */
    public static final long NO_TICKET = 0;

    private final CapturableMap tickets = new CapturableMap();
    private long lastTicket = NO_TICKET;
    private long bytes;
    private final BiConsumer<byte[], byte @Nullable []> listener;

    WatchedKeys() {
        this(NO_TICKET, (key, ticket) -> {});
    }

    /**
     * Creates an empty table, to which {@link #load} adds the stored entries.
     *
     * @param listener receives each later change: the key, and its ticket or null
     */
    WatchedKeys(long lastTicket, BiConsumer<byte[], byte @Nullable []> listener) {
        this.lastTicket = lastTicket;
        this.listener = listener;
    }

    /** Adds an entry for a new key, and does not notify the listener. */
    void load(byte[] key, byte[] ticket) {
        tickets.put(key, ticket);
        bytes += Keyspace.entryBytes(key, ticket.length);
    }

    long lastTicket() {
        return lastTicket;
    }

    /** Starts to watch the keys, and returns a new ticket. */
    long watch(List<byte[]> keys) {
        if (bytes >= BYTES_MAX) {
            tickets.forEach((key, ticket) -> listener.accept(key, null));
            tickets.clear();
            bytes = 0;
        }
        byte[] ticket = KvCommand.bytesOf(++lastTicket);
        for (byte[] key : keys) {
            if (tickets.get(key) == null) {
                load(key, ticket);
                listener.accept(key, ticket);
            }
        }
        return lastTicket;
    }

    void onChange(byte[] key) {
        byte[] ticket = tickets.remove(key);
        if (ticket != null) {
            bytes -= Keyspace.entryBytes(key, ticket.length);
            listener.accept(key, null);
        }
    }

    /** Forgets the keys outside the range, and notifies the listener of each. */
    void retain(HashSlotRange range) {
        tickets.retain(range::containsKey, (key, ticket) -> {
            bytes -= Keyspace.entryBytes(key, ticket.length);
            listener.accept(key, null);
        });
    }

    boolean isUnchanged(byte[] key, long ticket) {
        byte[] firstTicket = tickets.get(key);
        return firstTicket != null && KvCommand.numberOf(firstTicket) <= ticket;
    }

    Snapshot capture() {
        long last = lastTicket;
        CapturableMap.Contents contents = tickets.capture();
        return out -> {
            out.writeLong(last);
            MapCodec.write(contents, out);
        };
    }

    /** Fills an empty table from the output of {@link #capture}. */
    void read(DataInput in) throws IOException {
        lastTicket = in.readLong();
        MapCodec.read(in, tickets, Long.BYTES, Long.BYTES);
        tickets.forEach((key, ticket) -> {
            bytes += Keyspace.entryBytes(key, ticket.length);
            listener.accept(key, ticket);
        });
    }
}
