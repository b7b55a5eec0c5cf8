// SPDX-License-Identifier: Apache-2.0
/**
 * What makes a log one group among many: its range of hash slots, its locks and its messages. {@code GroupRules}
 * implements the node's {@code LogRules}, and runs on the applying thread. The subpackage {@code exchange} holds the
 * tables of messages and transactions, and {@code sender} holds the caller's side.
 *
 * <p>The placement decides each {@code GroupRange}, and hosts copy it into the group's log. Two groups must never serve
 * the same hash slot, and a group must never forget a hash slot that no other group holds.
 *
 * <table>
 * <caption>Safety rules of a split</caption>
 * <tr><th>Rule</th><th>Class</th><th>Without it</th></tr>
 * <tr><td>Only the placement founds or cancels</td>
 * <td>{@code SplitUpdate}</td><td>Parent and child both serve a key</td></tr>
 * <tr><td>A log ignores an older step</td>
 * <td>{@code RangeKeeper}</td><td>A late cancellation opens the range of the next split</td></tr>
 * <tr><td>The parent keeps paused keys until the child is founded</td>
 * <td>{@code RangeKeeper}</td><td>A cancelled split loses them</td></tr>
 * <tr><td>Only the host writes a fork, and only before the child starts</td>
 * <td>{@code HostSplits}</td><td>A replay overwrites a running voter</td></tr>
 * <tr><td>A read checks the range when it runs</td>
 * <td>{@code RangeKeeper}</td><td>The parent answers from an old state</td></tr>
 * <tr><td>The child inherits agreed time and clients' sessions, but no members</td>
 * <td>{@code ReplicatedTables}</td><td>Deadlines move, and commands repeat</td></tr>
 * <tr><td>A refused command fences its session</td>
 * <td>{@code SessionTable}</td><td>A late copy takes effect after it was sent elsewhere</td></tr>
 * <tr><td>A key's open commands end before the next goes to another group</td>
 * <td>{@code KeyRouter}</td><td>A later write overtakes an earlier one</td></tr>
 * <tr><td>A restore sets the range from the placement</td>
 * <td>{@code RestoreWriter}</td><td>An old backup serves the child's keys</td></tr>
 * </table>
 */
@NullMarked
package io.paxos.internal.group;

import org.jspecify.annotations.NullMarked;
