// SPDX-License-Identifier: Apache-2.0
/**
 * The loggers of the library.
 *
 * <p>What must never happen: a text from a user, a peer or an exception begins a line of the log, or controls a
 * terminal.
 */
@NullMarked
package io.paxos.internal.base.log;

import org.jspecify.annotations.NullMarked;
