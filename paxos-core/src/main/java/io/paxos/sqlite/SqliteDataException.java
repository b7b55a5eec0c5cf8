// SPDX-License-Identifier: Apache-2.0
package io.paxos.sqlite;

import java.sql.SQLException;

/**
 * An error that is equal on all nodes: a violated constraint, malformed JSON, an overflow, a wrong type, an oversized
 * value, an invalid statement, or a full-text index that does not match its table. The message can differ between
 * versions of SQLite.
 */
public final class SqliteDataException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private static final int SQLITE_CONSTRAINT = 19;

    private final boolean isConstraintViolation;

    SqliteDataException(String message) {
        super(message);
        this.isConstraintViolation = false;
    }

    SqliteDataException(SQLException cause) {
        super(cause.getMessage(), cause);
        this.isConstraintViolation = cause.getErrorCode() == SQLITE_CONSTRAINT;
    }

    /** Returns true for a check, a key, a strict table's type or a trigger's {@code RAISE}. */
    public boolean isConstraintViolation() {
        return isConstraintViolation;
    }
}
