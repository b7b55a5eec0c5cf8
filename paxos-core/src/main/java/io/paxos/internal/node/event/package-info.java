// SPDX-License-Identifier: Apache-2.0
/**
 * Stores the events that a state machine emits, for the readers of the log. It owns no thread. See
 * {@code docs/reference/log-format.md}.
 *
 * <p>In: the events of each applied command. Out: the same events, with the entries of a page.
 *
 * <p>What must never happen: a reader gets an entry without its events, or with other events.
 */
@NullMarked
package io.paxos.internal.node.event;

import org.jspecify.annotations.NullMarked;
