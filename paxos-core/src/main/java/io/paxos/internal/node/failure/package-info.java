// SPDX-License-Identifier: Apache-2.0
/**
 * The values and formats with which a cluster gets past a command that makes its state machine throw. It owns no
 * thread. {@code node.work.FailureKeeper} and {@code node.driver.failure} use them. See
 * {@code docs/reference/log-format.md}.
 *
 * <pre>
 *   slot 40   the command; A, B and C throw, and each stores its failure
 *   slot 41   notices: A has failed, B has failed, C has failed
 *   slot 42   the skip, which names slot 42 as its own
 * </pre>
 *
 * <p>A notice promises that its member does not try the command again. After a restart, the member withdraws the
 * promise by another notice, and tries only once that is chosen. A skip counts only in the slot that it names, so its
 * sender has seen every earlier notice. The log therefore orders each retry before or after the skip.
 *
 * <p>A skip needs no notice from a directory that the {@link io.paxos.internal.node.failure.Attendance} shows as out.
 *
 * <p>What must never happen: one replica applies a command that another one skips, unless an operator has forced that.
 */
@NullMarked
package io.paxos.internal.node.failure;

import org.jspecify.annotations.NullMarked;
