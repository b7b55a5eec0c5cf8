// SPDX-License-Identifier: Apache-2.0
/**
 * The state of a node whose state machine keeps it in a store on disk. {@code DiskState} opens, flushes and replaces
 * the store. {@code StoreMetadata} commits the node's own tables together with the application's rows.
 *
 * <p>What must never happen: after a crash, the store disagrees with the log or with the sessions.
 */
@NullMarked
package io.paxos.internal.node.apply.store;

import org.jspecify.annotations.NullMarked;
