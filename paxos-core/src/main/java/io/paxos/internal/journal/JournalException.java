// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.journal;

import java.io.IOException;

/** A journal cannot be opened, written or read. The message names the file, any offset, and the reason. */
public final class JournalException extends IOException {

    private static final long serialVersionUID = 1L;

    /** The category of a failure. */
    public enum Kind {
        /** The directory holds no journal. */
        NOT_FORMATTED,
        /** The directory already holds a journal or its remains. */
        ALREADY_FORMATTED,
        /** Another node has the directory open, or this node no longer owns the directory. */
        LOCKED,
        /** The journal belongs to another cluster, node or data directory, or to another bootstrap of this cluster. */
        FOREIGN,
        /** Bytes that were written and fsynced are missing or changed. */
        DAMAGED,
        /**
         * The highest promised ballot (Raft: current term) is lost. The node must never vote with this directory again.
         */
        PROMISE_LOST,
        /** A newer release wrote the journal in a format that this release cannot read. */
        UNSUPPORTED,
        /** A write or fsync failed. The journal rejects all calls until the next start. */
        FAILED,
        /** The journal was closed. */
        CLOSED
    }

    private final Kind kind;

    /** Creates an exception without a cause. */
    public JournalException(Kind kind, String message) {
        super(message);
        this.kind = kind;
    }

    JournalException(Kind kind, String message, Throwable cause) {
        super(message, cause);
        this.kind = kind;
    }

    static JournalException damaged(String file, long offset, String reason) {
        return new JournalException(Kind.DAMAGED, "journal file " + file + " at offset " + offset + ": " + reason);
    }

    /** Returns the category of the failure. */
    public Kind kind() {
        return kind;
    }
}
