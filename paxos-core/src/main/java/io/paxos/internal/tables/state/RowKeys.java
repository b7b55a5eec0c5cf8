// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.state;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.paxos.internal.base.Sha256;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The layout of the keys in the one tree that holds all tables. The first byte selects a <em>space</em>.
 *
 * <pre>
 *   0 · table (6 bytes)                the declaration of a table
 *   1 · request id                     the fingerprint and the result of a request
 *   2 · table (6 bytes) · key          a row
 *   3 · time (8 bytes) · 1 · request id    the expiry of a request; only apply writes it
 *   4 to 6                             see {@link CatalogKeys}
 *   8 · hash of a request id           a request of {@link CompactRequests}; only after the switch of formats
 * </pre>
 *
 * A table is identified by a hash of its name, so that a long name costs no heap in each row.
 */
public final class RowKeys {
    private static final byte DECLARATIONS = 0;
    private static final byte REQUESTS = 1;
    private static final byte ROWS = 2;
    private static final byte EXPIRIES = 3;
    private static final byte COMPACT_REQUESTS = 8;

    /** The length of the space and the table. */
    public static final int PREFIX_BYTES = 7;

    private static final int EXPIRY_PREFIX_BYTES = 1 + Long.BYTES;

    /** Maximum length of any key, and of the bound of a range. */
    static final int BYTES_MAX = TableLimits.KEY_BYTES_MAX + EXPIRY_PREFIX_BYTES + 2;

    private RowKeys() {}

    /** Returns the bytes with which all rows of a table begin. */
    public static byte[] prefixOf(String table) {
        return concat(new byte[] {ROWS}, Arrays.copyOf(Sha256.of(table.getBytes(UTF_8)), PREFIX_BYTES - 1));
    }

    /** Returns the key of a table's declaration. */
    public static byte[] declarationOf(byte[] prefix) {
        byte[] key = prefix.clone();
        key[0] = DECLARATIONS;
        return key;
    }

    /** Returns the keys of the declarations of all tables. */
    public static KeySpan allDeclarations() {
        return KeySpan.startingWith(new byte[] {DECLARATIONS});
    }

    /** Returns the prefix of the rows, from any key that has a table. */
    public static byte[] prefixIn(byte[] key) {
        byte[] prefix = Arrays.copyOf(key, PREFIX_BYTES);
        prefix[0] = ROWS;
        return prefix;
    }

    /** Returns the key of the request with this encoded id. */
    public static byte[] requestOf(byte[] id) {
        return concat(new byte[] {REQUESTS}, id);
    }

    /** Returns the key of the request whose id has this hash. */
    public static byte[] compactRequestOf(byte[] hash) {
        return concat(new byte[] {COMPACT_REQUESTS}, hash);
    }

    public static boolean isRequest(byte[] key) {
        return key[0] == REQUESTS || key[0] == COMPACT_REQUESTS;
    }

    static boolean hasExpiryRow(byte[] key) {
        return key[0] == REQUESTS;
    }

    public static boolean isRow(byte[] key) {
        return key[0] == ROWS && key.length >= PREFIX_BYTES;
    }

    /** Returns whether the key counts against the limit of the stored requests. */
    static boolean belongsToRequest(byte[] key) {
        return isRequest(key) || key[0] == EXPIRIES;
    }

    /** Returns whether a command may write this key. It may delete neither a request nor a catalog. */
    static boolean isWritable(byte[] key, boolean isDeletion) {
        if (key.length == 0) {
            return false;
        }
        return switch (key[0]) {
            case DECLARATIONS -> key.length == PREFIX_BYTES;
            case REQUESTS, COMPACT_REQUESTS -> !isDeletion && key.length <= 1 + TableLimits.KEY_BYTES_MAX;
            case ROWS -> key.length >= PREFIX_BYTES && key.length <= PREFIX_BYTES + TableLimits.KEY_BYTES_MAX;
            default -> CatalogKeys.isWritable(key, isDeletion);
        };
    }

    /** Returns whether the tree may contain this key. */
    static boolean isStorable(byte[] key) {
        boolean isExpiry = key.length > EXPIRY_PREFIX_BYTES && key[0] == EXPIRIES;
        return isWritable(key, false) || (isExpiry && hasExpiryRow(requestIn(key)));
    }

    /** Returns a number for the table of a row or a prefix. */
    public static long tableOf(byte[] key) {
        long table = 0;
        for (int i = 1; i < PREFIX_BYTES; i++) {
            table = table << Byte.SIZE | Byte.toUnsignedLong(key[i]);
        }
        return table;
    }

    static byte[] expiryOf(long timeMillis, byte[] request) {
        return ByteBuffer.allocate(EXPIRY_PREFIX_BYTES + request.length)
                .put(EXPIRIES)
                .putLong(timeMillis)
                .put(request)
                .array();
    }

    /** Returns the keys of all expiries up to this time. */
    static KeySpan expiriesUntil(long timeMillis) {
        return new KeySpan(new byte[] {EXPIRIES}, expiryOf(timeMillis + 1, new byte[0]));
    }

    static byte[] requestIn(byte[] expiry) {
        return Arrays.copyOfRange(expiry, EXPIRY_PREFIX_BYTES, expiry.length);
    }

    public static byte[] concat(byte[] first, byte[] second) {
        byte[] both = Arrays.copyOf(first, first.length + second.length);
        System.arraycopy(second, 0, both, first.length, second.length);
        return both;
    }
}
