// SPDX-License-Identifier: Apache-2.0
/**
 * The caller's side of work across groups, which hosts, remote clients and the simulator share. {@code KeyRouter} sends
 * a command to the group of its key. {@code TransactionRun} takes a transaction to its outcome, and
 * {@code JointReadRun} reads several groups at one time.
 *
 * <p>In: routes, results and the time. Out: submissions and queries.
 *
 * <p>What must never happen: a transaction is submitted again before a log has aborted or refused the previous attempt.
 * Nor may a command overtake an earlier one for its hash slot.
 */
@NullMarked
package io.paxos.internal.group.sender;

import org.jspecify.annotations.NullMarked;
