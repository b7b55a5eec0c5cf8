// SPDX-License-Identifier: Apache-2.0
/**
 * The checks and limits that a command meets before it enters the log. Commands come from the node's own session, from
 * remote clients, and from the relays of hosts. Each of these ways reads the same {@link
 * io.paxos.internal.base.admission.CommandRules}, so that no kind of command can pass a limit on one of them.
 */
@NullMarked
package io.paxos.internal.base.admission;

import org.jspecify.annotations.NullMarked;
