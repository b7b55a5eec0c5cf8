// SPDX-License-Identifier: Apache-2.0
/**
 * Explores every interleaving of a small system. A {@link io.paxos.simulation.explore.Model} defines the moves of each
 * member. The {@link io.paxos.simulation.explore.Explorer} tries them breadth first and checks each state once.
 * {@link io.paxos.simulation.explore.SynodModel} is the model of single-decree Paxos. Other models cover Fast Paxos,
 * the log, membership changes, local readers and witnesses.
 *
 * <pre>
 *   Model: real members, their disks ──▶ Explorer ──▶ Exploration: states, depth, whole or cut short,
 *     moves: time out, force, crash        │  ▲          and the shortest Counterexample, if there is one
 *     deliver: any message ever sent,      ▼  │
 *              any number of times,     StateTable: full states, compared in full
 *              or never
 *     properties: judged in each state
 * </pre>
 *
 * <p>A state consists of each member's memory, disk and inbox, and the facts of an outside observer. A message stays in
 * the inbox after delivery. It can arrive late, repeatedly, out of order or never, so network faults need no separate
 * moves.
 *
 * <p>The explorer numbers member states, messages and inboxes by {@code equals}, so a state is a short vector of
 * numbers. It compares whole vectors, so a hash collision cannot hide a state.
 *
 * <p>The explorer must never skip a state without reporting it, read a clock, or give different results in two runs.
 */
@NullMarked
package io.paxos.simulation.explore;

import org.jspecify.annotations.NullMarked;
