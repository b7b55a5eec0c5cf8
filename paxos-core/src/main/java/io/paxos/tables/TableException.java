// SPDX-License-Identifier: Apache-2.0
package io.paxos.tables;

import io.paxos.PaxosException;
import io.paxos.internal.base.PlainText;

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
        /** This code cannot read a row exactly, would lose one of its fields, or declares another key for its table. */
        INCOMPATIBLE
    }

    private final Reason reason;

    TableException(Reason reason, String message) {
        super(PlainText.oneLine(message));
        this.reason = reason;
    }

    TableException(Reason reason, String message, Throwable cause) {
        super(PlainText.oneLine(message), cause);
        this.reason = reason;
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

    /** Returns true only after a timeout. */
    @Override
    public boolean isTransient() {
        return reason == Reason.TIMEOUT;
    }
}
