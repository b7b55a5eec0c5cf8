// SPDX-License-Identifier: Apache-2.0
/**
 * The catalog of a table: its names, its fields and its indexes. These classes run inside the functions of updates, and
 * never in {@code apply}. They need no class of the application, so that every writer can maintain every index.
 */
@NullMarked
package io.paxos.internal.tables.catalog;

import org.jspecify.annotations.NullMarked;
