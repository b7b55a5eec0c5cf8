// SPDX-License-Identifier: Apache-2.0
/**
 * The replicated state of messages and transactions between groups. Together they are a group's <em>exchange</em>.
 *
 * <p>{@link io.paxos.internal.group.exchange.ExchangeCommand}s from the log and the answers of the state machine come
 * in. Replies go out as the results of those commands. A <em>courier</em> on the leader's host reads the tables, and
 * carries commands and replies between the logs. Several couriers may do that at once, late or repeatedly.
 *
 * <p>A message must never take effect twice, or overtake an earlier one. A transaction must never commit without the
 * votes of all its groups. No command may change a hash slot between a transaction's check and its end.
 *
 * <p>A transaction of two groups takes three slots. The lower group checks and locks, the higher one checks and
 * applies, and the lower one applies. With votes it takes five: the submission, the check, the vote, the commit and the
 * results. Version 1 of the tables, that of release 0.4.0, has only votes, and no queue for locks.
 *
 * <table>
 * <caption>Safety rules</caption>
 * <tr><th>Rule</th><th>Class</th><th>Without it</th></tr>
 * <tr><td>One log decides once, and commits only if all parts have passed their checks</td>
 * <td>{@code OpenTransaction}</td><td>One group applies, and another does not</td></tr>
 * <tr><td>A lock lasts until its part is applied</td>
 * <td>{@code Participant}</td><td>A command invalidates the check</td></tr>
 * <tr><td>A linearizable read waits for a lock</td>
 * <td>{@code ReadGuard}</td><td>A read undoes what an earlier one has seen</td></tr>
 * <tr><td>A part is applied with the release of its check, and the times that the check has read</td>
 * <td>{@code Participant}</td><td>A deadline passes, and the part refuses itself</td></tr>
 * <tr><td>A part that has read its position or session gets one that a trial has passed</td>
 * <td>{@code ExchangeApplier}</td><td>The part refuses a later slot</td></tr>
 * <tr><td>A participant's first reply is final</td>
 * <td>{@code WaitingParts}</td><td>A late request commits twice</td></tr>
 * <tr><td>A delivery has all unconfirmed messages for exactly the target's hash slots</td>
 * <td>{@code Inbox}</td><td>A message is skipped as repeated</td></tr>
 * <tr><td>A child sends to a group only after its parent's earlier messages to that group</td>
 * <td>{@code Outbox}</td><td>A key's messages change their order</td></tr>
 * <tr><td>Couriers have sessions of their own</td>
 * <td>{@code Relay}</td><td>A commit waits behind a command that waits for it</td></tr>
 * </table>
 */
@NullMarked
package io.paxos.internal.group.exchange;

import org.jspecify.annotations.NullMarked;
