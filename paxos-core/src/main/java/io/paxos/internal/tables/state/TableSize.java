// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.state;

/**
 * The size of one table or queue at one moment.
 *
 * @param bytes the estimated heap of its rows and of the entries of its indexes, as the quota counts it
 */
public record TableSize(long rows, long bytes) {}
