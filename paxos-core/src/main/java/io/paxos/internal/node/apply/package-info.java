// SPDX-License-Identifier: Apache-2.0
/**
 * Everything that runs in log order: the session and member tables, the state machine, reads, and
 * snapshots. Start with {@link io.paxos.internal.node.apply.LogApplier}, which only the applying thread uses. A higher
 * layer adds its rules through {@link io.paxos.internal.node.apply.LogRules}.
 *
 * <p>In: chosen slots without gaps, and tasks that run between two slots. Out: results, hashes and captured state.
 *
 * <p>What must never happen here: applying a command twice or out of order; using a clock, thread or socket; reaching a
 * file other than through the snapshot store.
 */
@NullMarked
package io.paxos.internal.node.apply;

import org.jspecify.annotations.NullMarked;
