// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.model;

/** A state machine of the library whose snapshots copy its state. The node's health asks it for the heap that needs. */
public interface HeapDemand {

    /** Returns the estimated heap in bytes for a snapshot of the present state. Any thread may call this. */
    long snapshotHeapBytes();
}
