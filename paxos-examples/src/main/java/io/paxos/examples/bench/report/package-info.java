// SPDX-License-Identifier: Apache-2.0
/** Presents the results of a benchmark as a table, a TSV file and an HTML page. */
@NullMarked
package io.paxos.examples.bench.report;

import org.jspecify.annotations.NullMarked;
