// SPDX-License-Identifier: Apache-2.0
/**
 * A state machine on SQLite. The application supplies {@code org.xerial:sqlite-jdbc}. No other package may use this
 * one, because the library must run without {@code java.sql}. See {@code docs/one-log/sqlite.md}.
 *
 * <p>These things must never happen:
 * <ul>
 *   <li>A statement commits without the node's metadata.
 *   <li>A result depends on the end of a batch, or on an error of one node's storage.
 *   <li>A failed query stops the node.
 *   <li>A row that another process has written reaches another member.
 * </ul>
 */
@NullMarked
package io.paxos.sqlite;

import org.jspecify.annotations.NullMarked;
