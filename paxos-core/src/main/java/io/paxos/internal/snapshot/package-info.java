// SPDX-License-Identifier: Apache-2.0
/**
 * Snapshot files, and their inspection.
 *
 * <p>In: metadata, the session table and the application's state, or another member's file. Out: the newest intact
 * snapshot, streams for a restore, and bytes for a transfer. A state machine must never receive bytes of a damaged,
 * partial or mixed file. The last intact snapshot must stay until the next one is verified.
 *
 * <p>Begin reading at {@link io.paxos.internal.snapshot.SnapshotStore}. The format is in
 * {@code docs/reference/snapshot-format.md}.
 */
@NullMarked
package io.paxos.internal.snapshot;

import org.jspecify.annotations.NullMarked;
