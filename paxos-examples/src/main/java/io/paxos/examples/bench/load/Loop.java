// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.bench.load;

/** Keeps sending operations until it is stopped. */
public interface Loop {

    void start();

    /** Stops sending new operations. */
    void stop();

    /** Returns the number of operations in flight or about to be sent. Call it after {@link #stop}. */
    int unanswered();
}
