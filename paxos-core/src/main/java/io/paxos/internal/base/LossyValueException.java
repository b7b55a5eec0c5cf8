// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.base;

import org.jspecify.annotations.Nullable;

/** The JSON codec refuses a value, because it would not be read back equal. The message names the field. */
public final class LossyValueException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    public LossyValueException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
