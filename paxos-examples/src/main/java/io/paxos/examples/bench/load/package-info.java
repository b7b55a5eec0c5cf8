// SPDX-License-Identifier: Apache-2.0
/**
 * Generates load, in a closed or an open loop, and records its latencies. At a fixed rate, a latency includes the time
 * that an operation waited to be sent.
 */
@NullMarked
package io.paxos.examples.bench.load;

import org.jspecify.annotations.NullMarked;
