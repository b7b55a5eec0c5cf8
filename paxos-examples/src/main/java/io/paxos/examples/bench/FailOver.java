// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.bench;

/**
 * The result of one leader kill.
 *
 * @param number counts the kills from 1
 * @param killedLeader the killed node
 * @param successor the next leader
 * @param outageMillis the time from the kill until the client receives answers again, as {@link Gaps} measures it
 */
public record FailOver(int number, String killedLeader, String successor, double outageMillis) {}
