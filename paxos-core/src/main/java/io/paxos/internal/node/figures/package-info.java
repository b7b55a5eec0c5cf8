// SPDX-License-Identifier: Apache-2.0
/**
 * Computes latency, rejection rate, throughput and availability. The simulator and a running node both use this
 * package, so their figures follow the same rules. The caller supplies all times: this package reads no clock.
 */
package io.paxos.internal.node.figures;
