// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.snapshot;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot cannot be written, received or read. The message names the file, any offset, and the reason. Internal:
 * applications must not depend on this class.
 */
public final class SnapshotException extends IOException {

    private static final long serialVersionUID = 1L;

    /** The category of a failure. */
    public enum Kind {
        /** The file is too short, too long or changed. */
        DAMAGED,
        /** A newer release wrote the file in a format that this release cannot read. */
        UNSUPPORTED,
        /** A snapshot of this slot or a later one exists. */
        STALE,
        /** The store does not keep this snapshot. */
        GONE,
        /** The received file is not the snapshot that the sender announced. */
        MISMATCH,
        /** The received bytes do not follow the previous ones, and were not stored. */
        OUT_OF_ORDER,
        /** A file operation failed. Any unfinished file is deleted. */
        FAILED
    }

    private final Kind kind;
    private final long offset;
    private final String reason;

    SnapshotException(Kind kind, String file, long offset, String reason, @Nullable Throwable cause) {
        super("snapshot file " + file + (offset < 0 ? "" : " at offset " + offset) + ": " + reason, cause);
        this.kind = kind;
        this.offset = offset;
        this.reason = reason;
    }

    SnapshotException(Kind kind, String file, String reason) {
        this(kind, file, -1, reason, null);
    }

    static SnapshotException damaged(String file, long offset, String reason) {
        return new SnapshotException(Kind.DAMAGED, file, offset, reason, null);
    }

    static SnapshotException failed(String file, String what, IOException cause) {
        return new SnapshotException(Kind.FAILED, file, -1, what + ": " + cause, cause);
    }

    /** Returns the category of the failure. */
    public Kind kind() {
        return kind;
    }

    /** Returns the offset in the file, or -1 if none applies. */
    public long offset() {
        return offset;
    }

    /** Returns the message without the file and the offset. */
    public String reason() {
        return reason;
    }
}
