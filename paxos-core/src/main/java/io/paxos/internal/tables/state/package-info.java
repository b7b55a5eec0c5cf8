// SPDX-License-Identifier: Apache-2.0
/**
 * The replicated state of tables, and the formats of its commands, results and snapshots. Batches of updates come in,
 * and a verdict for each update goes out. See {@code docs/reference/tables-format.md}.
 *
 * <p>This package is pure. It never decodes a value, calls code of the application, or decides by a local limit.
 */
@NullMarked
package io.paxos.internal.tables.state;

import org.jspecify.annotations.NullMarked;
