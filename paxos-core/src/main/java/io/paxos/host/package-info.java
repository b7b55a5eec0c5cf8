// SPDX-License-Identifier: Apache-2.0
/**
 * One host without threads. The runtime and the simulator both run {@link io.paxos.host.HostCore}. Its agent makes the
 * host follow the placement. It stores no progress, so every operation resumes after a crash.
 *
 * <p>In: the applied placement, which may be old, the status of each replica, frames and ticks. Out: frames, reports,
 * membership changes, leadership transfers, and the creation and deletion of replicas.
 *
 * <p>What must never happen: an old placement makes a host delete a voter, or a directory votes with the identity of
 * an earlier one. Six rules prevent that:
 * <table>
 *   <caption>Rules for a host that may see an old placement</caption>
 *   <tr><th>Rule</th><th>Without it</th></tr>
 *   <tr><td>Only the placement founds a group, and only once.</td><td>Former hosts found an empty copy.</td></tr>
 *   <tr><td>Each new directory has a new incarnation.</td><td>A host votes without its promises.</td></tr>
 *   <tr><td>A change is based on the membership version in the placement.</td>
 *       <td>A leader promotes a dropped replica.</td></tr>
 *   <tr><td>Only a newer, complete membership drops a replica.</td>
 *       <td>A cancelled move deletes a replica that then becomes a voter.</td></tr>
 *   <tr><td>A host deletes only what its placement has assigned and dropped.</td>
 *       <td>A restarted host deletes a voter.</td></tr>
 *   <tr><td>A host deletes an older replica before it reports the new one.</td>
 *       <td>The old one is promoted, and then deleted.</td></tr>
 * </table>
 */
@NullMarked
package io.paxos.host;

import org.jspecify.annotations.NullMarked;
