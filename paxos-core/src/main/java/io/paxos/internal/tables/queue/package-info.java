// SPDX-License-Identifier: Apache-2.0
/**
 * Queues, built from ordinary rows and updates. Captures, times and the results of handlers come in. Updates and items
 * to handle go out. This package is pure, so the simulator runs it.
 *
 * <p>An item must leave its queue only after a handler has succeeded with it, or if the application removes it. A
 * worker must never change an item that has replaced the one which it has claimed.
 */
@NullMarked
package io.paxos.internal.tables.queue;

import org.jspecify.annotations.NullMarked;
