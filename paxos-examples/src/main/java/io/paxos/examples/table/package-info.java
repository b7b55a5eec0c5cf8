// SPDX-License-Identifier: Apache-2.0
/**
 * The command {@code table}, and the rows in {@code log tail}. They know a table only by what the cluster has stored
 * about it, and reach it by the queries of a remote client.
 */
@NullMarked
package io.paxos.examples.table;

import org.jspecify.annotations.NullMarked;
