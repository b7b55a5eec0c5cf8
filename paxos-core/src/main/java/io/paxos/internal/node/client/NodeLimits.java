// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.client;

/**
 * What a node accepts from one connection. The node announces these limits when the client connects.
 *
 * @param commandsMax maximum number of commands in flight
 * @param bytesMax maximum sum of their payload bytes
 * @param readsMax maximum number of reads in flight
 * @param commandBytesMax maximum payload of one command
 * @param frameBytesMax maximum length of a frame
 */
public record NodeLimits(int commandsMax, int bytesMax, int readsMax, int commandBytesMax, int frameBytesMax) {

    /** The limits of a node that is not connected. */
    public static final NodeLimits NONE = new NodeLimits(0, 0, 0, 0, 0);
}
