// SPDX-License-Identifier: Apache-2.0
/**
 * The driver's part of the way past a command that makes the state machine throw. {@code node.failure} explains the
 * protocol.
 *
 * <p>In: the failure, the chosen slots after it, and an operator's request. Out: notices and skips for the log, and the
 * steps of a rebuild for the applying thread.
 *
 * <p>What must never happen: a skip without force removes a command that any voter has applied.
 */
@NullMarked
package io.paxos.internal.node.driver.failure;

import org.jspecify.annotations.NullMarked;
