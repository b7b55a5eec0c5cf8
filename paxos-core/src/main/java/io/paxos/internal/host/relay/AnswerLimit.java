// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.relay;

/** Bounds the results and answers that a host's replicas give to its relay. Called on the thread that has one. */
public interface AnswerLimit {
    AnswerLimit NONE = new AnswerLimit() {};

    /** Returns whether a result or answer of this size fits. If not, the caller must drop it. */
    default boolean tryKeep(long bytes) {
        return true;
    }

    /** Follows the passing of this many bytes to the relay. It may wait briefly. */
    default void onPassed(long bytes) {}
}
