// SPDX-License-Identifier: Apache-2.0
/**
 * Replicated records with ordinary Java. Give the node a {@link io.paxos.tables.TableMachine}, and change rows through
 * {@link io.paxos.tables.Tables}. See {@code docs/one-log/tables.md}.
 *
 * <p>The application's functions run on one node, before the log. The log carries only their reads and writes.
 */
@NullMarked
package io.paxos.tables;

import org.jspecify.annotations.NullMarked;
