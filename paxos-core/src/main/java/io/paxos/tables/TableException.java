// SPDX-License-Identifier: Apache-2.0
package io.paxos.tables;

import io.paxos.PaxosException;
import io.paxos.internal.base.PlainText;
import org.jspecify.annotations.Nullable;

/** A call of {@link Tables} has failed for a reason that only tables have. It had no effect. */
public final class TableException extends PaxosException {
    private static final long serialVersionUID = 1L;

    /** The cause of the failure. */
    public enum Reason {
        /** The timeout has passed, or the caller was interrupted. After conflicts, the message names the row. */
        TIMEOUT,
        /** The update would exceed the quota. See {@link TableMachine#bytesMax}. */
        FULL,
        /** An earlier request had the same id, but another fingerprint. */
        REQUEST_ID_REUSED,
        /** This code does not fit the stored keys or fields, cannot read a row exactly, or would lose a field. */
        INCOMPATIBLE,
        /** Two rows would have the same values in a unique index. The message names both. */
        DUPLICATE,
        /** An index is still being built, the table is being dropped, or a member still runs library 0.6.0. */
        NOT_READY
    }

    private final Reason reason;

    /** The job after which a blocking call can succeed. */
    final transient @Nullable TableJob awaited;

    /** Set if the catalog of this table refuses the code, whatever rows it uses. */
    transient @Nullable Table<?, ?> refusedTable;

    TableException(Reason reason, String message) {
        super(PlainText.oneLine(message));
        this.reason = reason;
        this.awaited = null;
    }

    TableException(Reason reason, String message, Throwable cause) {
        super(PlainText.oneLine(message), cause);
        this.reason = reason;
        this.awaited = null;
    }

    TableException(String message, TableJob awaited) {
        super(PlainText.oneLine(message));
        this.reason = Reason.NOT_READY;
        this.awaited = awaited;
    }

    /** Returns the cause as a value. */
    public Reason reason() {
        return reason;
    }

    /** Returns false, because the call had no effect. */
    @Override
    public boolean mayHaveBeenApplied() {
        return false;
    }

    /** Returns true only for {@link Reason#TIMEOUT} and {@link Reason#NOT_READY}. */
    @Override
    public boolean isTransient() {
        return reason == Reason.TIMEOUT || reason == Reason.NOT_READY;
    }
}
