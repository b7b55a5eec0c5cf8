// SPDX-License-Identifier: Apache-2.0
/**
 * The values that a split passes between the placement, a group's log and its senders.
 *
 * <p>The placement decides each {@link io.paxos.split.GroupRange}, and hosts copy it into the group's log. Two groups
 * must never serve the same hash slot, and a group must never forget a hash slot that no other group holds.
 */
@NullMarked
package io.paxos.split;

import org.jspecify.annotations.NullMarked;
