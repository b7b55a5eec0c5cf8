// SPDX-License-Identifier: Apache-2.0
/**
 * Makes one host follow the placement: it creates, starts, moves, splits and deletes replicas. Start with
 * {@code HostAgent}. The agent stores no progress, so every operation resumes after a crash.
 *
 * <p>In: the applied placement, which may be old, the status of each replica, and ticks. Out: reports, membership
 * changes, leadership transfers, and the creation and deletion of replicas.
 *
 * <p>What must never happen: an old placement makes a host delete a voter, or a directory votes with the identity of an
 * earlier one. Six rules prevent that.
 *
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
package io.paxos.internal.host.agent;

import org.jspecify.annotations.NullMarked;
