// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol.transcript;

/** A rule violation that fails a transcript regardless of its expected output. */
final class Violation extends RuntimeException {

    private static final long serialVersionUID = 1L;

    Violation(String message) {
        super(message);
    }
}
