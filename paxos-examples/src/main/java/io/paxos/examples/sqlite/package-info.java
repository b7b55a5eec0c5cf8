// SPDX-License-Identifier: Apache-2.0
/**
 * Replicated SQLite. Copy {@code SqliteStateMachine} as it is, and replace {@code Inventory} with your own tables. See
 * {@code docs/sqlite.md}.
 */
@NullMarked
package io.paxos.examples.sqlite;

import org.jspecify.annotations.NullMarked;
