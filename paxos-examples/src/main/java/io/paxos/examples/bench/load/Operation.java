// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.bench.load;

/** The kinds of measured operations. */
public enum Operation {
    /** A command of opaque bytes, answered when it was applied. */
    WRITE,
    /** A linearizable query for the number of commands, answered with eight bytes. */
    READ;

    public String label() {
        return this == WRITE ? "write" : "read";
    }
}
