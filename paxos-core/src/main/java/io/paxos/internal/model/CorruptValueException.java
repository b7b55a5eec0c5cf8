// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.model;

/** Thrown for bytes that do not match their checksum or any known format. */
public final class CorruptValueException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    public CorruptValueException(String message) {
        super(message);
    }
}
