// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.state;

/** The fixed limits of tables. They are part of the format, so every member applies the same ones. */
public final class TableLimits {
    /** Maximum size of an encoded key or a request id. */
    public static final int KEY_BYTES_MAX = 1_024;

    /** Maximum size of an encoded value or a stored result. */
    public static final int VALUE_BYTES_MAX = 256 << 10;

    /** Maximum size of one batch, and so of the keys, values and events of one update. */
    public static final int BATCH_BYTES_MAX = 1 << 20;

    /** Maximum number of updates in one batch. */
    public static final int BATCH_UPDATES_MAX = 1_024;

    /** Maximum number of rows that one update reads and writes. */
    public static final int UPDATE_ROWS_MAX = 10_000;

    /** Maximum number of rows that the updates of one batch read and write. It bounds the duration of a command. */
    public static final int BATCH_ROWS_MAX = 2 * UPDATE_ROWS_MAX;

    /** Maximum time for which the result of a request is stored: one year. */
    public static final long RETENTION_MILLIS_MAX = 365L * 24 * 3_600_000;

    private TableLimits() {}
}
