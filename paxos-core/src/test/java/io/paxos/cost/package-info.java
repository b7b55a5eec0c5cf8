// SPDX-License-Identifier: Apache-2.0
/**
 * Bounds the cost of a command: allocations, forces, disk and network bytes, and thread wake-ups. The tests count work
 * instead of timing it, so they give the same result on fast, slow and busy machines.
 *
 * <pre>
 *   StepCostTest   three members on one thread, with repeatable figures for each part
 *   NodeCostTest   three nodes with their threads, real files, and the in-process network
 * </pre>
 *
 * <p>Socket costs are tested in {@code io.paxos.transport.netty.cost}, and RESP costs in {@code io.paxos.examples.kv}.
 * {@link io.paxos.cost.Costs} explains how to record new bounds. No measurement here may depend on the clock.
 */
package io.paxos.cost;
