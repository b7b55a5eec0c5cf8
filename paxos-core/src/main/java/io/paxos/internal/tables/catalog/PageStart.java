// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.catalog;

import org.jspecify.annotations.Nullable;

/**
 * The input of one page of a long job. Each page is one update.
 *
 * @param expected the progress that this node saw last, or null. If another node has moved it, the page does nothing
 * @param rowsMax at least 1
 */
@SuppressWarnings("ArrayRecordComponent") // Pages are not compared.
public record PageStart(byte @Nullable [] expected, int rowsMax) {}
