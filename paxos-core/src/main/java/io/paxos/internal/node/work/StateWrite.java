// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.work;

/** The kinds of {@link SnapshotTask} that write this node's own state. A host limits how many run at once. */
public enum StateWrite {
    /** Writes a snapshot of a state in memory. */
    SNAPSHOT,
    /** Flushes a store. */
    FLUSH,
    /** Flushes a store, and copies it for a backup or another member. */
    COPY
}
