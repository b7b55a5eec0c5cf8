// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.state;

/**
 * How a {@link StatePolicy} treats a state that differs from the majority's.
 *
 * @param answersOldSlots whether the node keeps and sends the hashes of slots that it has trimmed
 * @param outlastsRestart whether the effect of a wrong result is still in the state after a restart
 * @param remedy what a stopped node needs besides {@link Divergence#REPAIR}: nothing, or sentences and a space
 */
public record DivergenceRules(boolean answersOldSlots, boolean outlastsRestart, String remedy) {}
