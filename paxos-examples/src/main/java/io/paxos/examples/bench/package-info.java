// SPDX-License-Identifier: Apache-2.0
/**
 * Measures the library on the local machine: {@code java -jar paxos-kv.jar bench}. Flags go in, and a table, a TSV file
 * and an HTML page come out.
 * <pre>
 *   BenchCommand ─ BenchFlags ▶ BenchOptions ▶ LoadPlan
 *        ├─▶ RawLimits                            network, disk and checksum without the library
 *        ├─▶ PlanRun, FailOverRun or SoakRun ─▶ NodeProcess ══ lines ══▶ BenchNode, one JVM per node
 *        │                       └─▶ LoadSource ─▶ LoadRun: ClosedLoop or OpenLoop
 *        └─▶ ResultTable, ResultTsv, ResultPage
 * </pre>
 *
 * <p>A benchmark must never leave processes or data behind. At a fixed rate, latency must include the time that an
 * operation waited to be sent. Both parts of a ratio must cover the same period.
 */
@NullMarked
package io.paxos.examples.bench;

import org.jspecify.annotations.NullMarked;
