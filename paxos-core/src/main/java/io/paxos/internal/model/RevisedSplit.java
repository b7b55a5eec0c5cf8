// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.model;

/**
 * A state machine of this library that version 0.4.0 may split differently, so that its replicas would diverge.
 * Internal: applications must not depend on this class.
 */
public interface RevisedSplit {

    /** Returns whether version 0.4.0 may keep other rows in a split. Any thread may call it. It may read the disk. */
    boolean differsFromEarlierSplit();
}
