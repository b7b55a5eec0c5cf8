// SPDX-License-Identifier: Apache-2.0
/**
 * Decides when to save the state, how a lagging member gets it, and whether the members' states agree. Start with
 * {@code SnapshotCoordinator}. A {@code StatePolicy} holds all that depends on the kind of state.
 *
 * <p>In: applied slots, pieces of snapshots, and hashes. Out: tasks that save and install, and the floor of the log.
 *
 * <p>What must never happen: the log is trimmed beyond the saved state, or an older state replaces a newer one.
 */
@NullMarked
package io.paxos.internal.node.driver.state;

import org.jspecify.annotations.NullMarked;
