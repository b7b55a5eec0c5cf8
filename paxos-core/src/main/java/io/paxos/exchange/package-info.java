// SPDX-License-Identifier: Apache-2.0
/**
 * The replicated state of messages and transactions between groups. Together they are a group's <em>exchange</em>.
 *
 * <p>{@link io.paxos.exchange.ExchangeCommand}s from the log and the answers of the state machine come in. Replies go
 * out as the results of those commands. A <em>courier</em> on the leader's host reads the tables, and carries commands
 * and replies between the logs. Several couriers may do that at once, late or repeatedly.
 *
 * <p>A message must never take effect twice, or overtake an earlier one. A transaction must never commit without the
 * votes of all its groups. No command may change a hash slot between a transaction's check and its end.
 */
@NullMarked
package io.paxos.exchange;

import org.jspecify.annotations.NullMarked;
