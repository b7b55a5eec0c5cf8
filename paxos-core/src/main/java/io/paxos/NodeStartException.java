// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import io.paxos.internal.facade.StartFailures;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A node could not start, or a directory could not be formatted. The message names the cause, the directory or address,
 * and the remedy.
 */
public final class NodeStartException extends PaxosException {

    private static final long serialVersionUID = 1L;

    private final String[] settings;

    /** Creates an exception without a cause. */
    public NodeStartException(String message) {
        super(message);
        this.settings = new String[0];
    }

    /** Creates an exception with a cause. */
    public NodeStartException(String message, Throwable cause) {
        this(message, cause, new String[0]);
    }

    /** Creates the exception for a failure that these {@link #settings} can cure. */
    public NodeStartException(String message, @Nullable Throwable cause, String... settings) {
        super(message);
        this.settings = settings.clone();
        if (cause != null) {
            initCause(cause);
        }
    }

    /** Returns the names of the builder's methods to check, such as {@code directory}. The list may be empty. */
    public List<String> settings() {
        return List.of(settings);
    }

    /** Returns false, because no command was submitted. */
    @Override
    public boolean mayHaveBeenApplied() {
        return false;
    }

    /** Returns false. Call {@link #needsOperator} to learn whether another start can succeed. */
    @Override
    public boolean isTransient() {
        return false;
    }

    /**
     * Returns whether another start would fail in the same way, as with a damaged directory or an outdated release. It
     * is false for a cause that can pass, such as a used port, a locked directory or a full disk.
     */
    public boolean needsOperator() {
        return StartFailures.isLasting(this);
    }
}
