// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.failure;

/** What a replica does when its state machine throws. The first three have a namesake in the API. */
public enum FailurePolicy {
    STOP,
    WAIT,
    SKIP,
    /**
     * The default on a host. Stops if a restart may help: after an {@link OutOfMemoryError}, and at the first failure
     * of a store. Otherwise waits.
     */
    WAIT_UNLESS_TEMPORARY
}
