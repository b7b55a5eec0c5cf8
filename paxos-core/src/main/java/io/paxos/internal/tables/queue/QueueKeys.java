// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.queue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.paxos.internal.base.Sha256;
import io.paxos.internal.tables.state.KeySpan;
import io.paxos.internal.tables.state.RowKeys;
import java.util.Arrays;

/**
 * The keys of one queue. They are those of ordinary rows, so members of every release apply and store them.
 *
 * <pre>
 *   directory · name                 empty; lists the queue
 *   queue · 0 · id                   a {@link StoredItem}
 *   queue · {@link ItemPlace}        its {@link ItemLease}
 * </pre>
 */
public final class QueueKeys {
    private static final byte[] DIRECTORY = prefixOf("");

    private final String name;
    private final byte[] prefix;

    /** @param name not empty */
    public QueueKeys(String name) {
        this.name = name;
        this.prefix = prefixOf(name);
    }

    /** No UTF-8 contains the byte 255, so no table has this prefix. */
    private static byte[] prefixOf(String name) {
        byte[] prefix = RowKeys.prefixOf("");
        byte[] hash = Sha256.of(RowKeys.concat(new byte[] {-1}, name.getBytes(UTF_8)));
        System.arraycopy(hash, 0, prefix, 1, prefix.length - 1);
        return prefix;
    }

    /** Returns the keys that list all queues. */
    static KeySpan directory() {
        return KeySpan.startingWith(DIRECTORY);
    }

    /** Returns the {@linkplain RowKeys#tableOf number} whose rows change with each new queue. */
    public static long directoryTable() {
        return RowKeys.tableOf(DIRECTORY);
    }

    static String nameIn(byte[] directoryKey) {
        return new String(Arrays.copyOfRange(directoryKey, DIRECTORY.length, directoryKey.length), UTF_8);
    }

    public String name() {
        return name;
    }

    /** Returns the bytes with which the rows of all items begin. */
    public byte[] prefix() {
        return prefix.clone();
    }

    byte[] directoryKey() {
        return RowKeys.concat(DIRECTORY, name.getBytes(UTF_8));
    }

    byte[] itemKeyOf(String id) {
        return RowKeys.concat(Arrays.copyOf(prefix, prefix.length + 1), id.getBytes(UTF_8));
    }

    byte[] leaseKeyOf(ItemPlace place) {
        return RowKeys.concat(prefix, place.encode());
    }

    ItemPlace placeIn(byte[] leaseKey) {
        return ItemPlace.decode(leaseKey, prefix.length);
    }

    KeySpan leasesIn(ItemPlace.Section section) {
        return KeySpan.startingWith(RowKeys.concat(prefix, new byte[] {section.code()}));
    }
}
