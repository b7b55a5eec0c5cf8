// SPDX-License-Identifier: Apache-2.0
/**
 * The replicated session table, which provides exactly-once execution. Every replica derives it from the same log by
 * the same rules. So all replicas agree on whether a command is new, a duplicate or out of order.
 */
@NullMarked
package io.paxos.internal.session;

import org.jspecify.annotations.NullMarked;
