// SPDX-License-Identifier: Apache-2.0
/**
 * Snapshot files, and their inspection.
 *
 * <p><b>The API of this package is {@link io.paxos.snapshot.SnapshotInspection}.</b> All other types are marked
 * {@link io.paxos.model.Internal}, and may change in any version.
 *
 * <p>In: metadata, the session table and the application's state, or another member's file. Out: the newest intact
 * snapshot, streams for a restore, and bytes for a transfer. A state machine must never receive bytes of a damaged,
 * partial or mixed file. The last intact snapshot must stay until the next one is verified.
 *
 * <p>Begin reading at {@link io.paxos.snapshot.SnapshotStore}. The format is in
 * {@code docs/reference/snapshot-format.md}.
 */
@NullMarked
package io.paxos.snapshot;

import org.jspecify.annotations.NullMarked;
