// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.agent;

/**
 * The complete result of a restore, which waits to become a group's replica.
 *
 * @param assignment the only assignment for which it may be used
 * @param name from {@link ReplicaDirectories#restoreName}
 */
public record RestoredDirectory(int group, long assignment, String name) {}
