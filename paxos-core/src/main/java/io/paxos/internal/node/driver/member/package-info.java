// SPDX-License-Identifier: Apache-2.0
/**
 * A node's duties as a member: addresses, the steps of membership changes, preferred leaders, and the log that a
 * witness keeps. Start with {@code MemberDuties} and {@code PendingChanges}.
 *
 * <p>In: requested changes, and the reports of other members. Out: single changes for the protocol, and their outcomes.
 *
 * <p>What must never happen: a member gets its vote before it has caught up.
 */
@NullMarked
package io.paxos.internal.node.driver.member;

import org.jspecify.annotations.NullMarked;
