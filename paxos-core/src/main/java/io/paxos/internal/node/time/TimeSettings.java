// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.time;

/**
 * The operator's settings for commit time.
 *
 * @param isWanted whether to switch commit time on, once all members know it
 * @param errorMicrosMax the declared bound of each clock's error, or 0 if none is declared
 */
public record TimeSettings(boolean isWanted, long errorMicrosMax) {

    public static final TimeSettings OFF = new TimeSettings(false, 0);
}
