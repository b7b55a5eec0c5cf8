// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.store;

/** Thrown if bytes cannot be decoded as a {@link KvCommand}. The message names the invalid field. */
public final class CorruptCommandException extends Exception {
    private static final long serialVersionUID = 1;

    CorruptCommandException(String message) {
        super(message);
    }
}
