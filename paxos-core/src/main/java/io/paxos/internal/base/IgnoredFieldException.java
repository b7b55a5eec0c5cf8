// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.base;

/** JSON has a field that this code would ignore. Newer code may know that field. The message names it. */
public final class IgnoredFieldException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    public IgnoredFieldException(String message) {
        super(message);
    }
}
