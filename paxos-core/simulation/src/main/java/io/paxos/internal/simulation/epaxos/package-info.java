// SPDX-License-Identifier: Apache-2.0
/**
 * Implements Egalitarian Paxos (EPaxos) for {@link io.paxos.internal.simulation.comparison.ProtocolComparison}. It
 * follows the corrected protocol of Ryabinin, Gotsman and Sutra, <cite>Making Democracy Work</cite> (arXiv 2511.02743).
 *
 * <p>No replica leads. Each command has an <em>instance</em>, in which the replicas agree on the command and on its
 * <em>dependencies</em>. Of two conflicting commands, at least one depends on the other. So all replicas can derive one
 * order for them.
 *
 * <ul>
 *   <li>The replica that receives a command is its <em>coordinator</em>. It proposes the conflicting commands that it
 *       knows. If a fast quorum knows no others, the command is committed after one round trip.
 *   <li>Otherwise a majority must accept the union of their answers, in a second round trip.
 *   <li>After a timeout, any replica can recover the instance. That may commit it without its command.
 * </ul>
 *
 * <p>The paper assumes reliable links and no restarts. So these replicas also repeat their requests, fetch missed
 * commits, and force their state before each message. A real node must never use them. They have no sessions,
 * snapshots, flow control or storage format.
 */
@NullMarked
package io.paxos.internal.simulation.epaxos;

import org.jspecify.annotations.NullMarked;
