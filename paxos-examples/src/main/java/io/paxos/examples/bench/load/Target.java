// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.bench.load;

import org.jspecify.annotations.Nullable;

/** The receiver of a load: a remote client, or a node in this JVM. */
public interface Target {

    /** Called once per operation, on any thread, possibly before the operation's method returns. */
    interface Completion {
        /** Completes the operation with the reason for its failure, or with null for success. */
        void complete(@Nullable Object failure);
    }

    /** Submits a command. The caller may reuse the array after the call. */
    void write(byte[] command, Completion completion);

    /** Submits a linearizable read, which asks the state machine how many commands it has applied. */
    void read(Completion completion);
}
