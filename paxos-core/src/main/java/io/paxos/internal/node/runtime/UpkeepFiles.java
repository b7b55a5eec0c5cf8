// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime;

import io.paxos.internal.node.work.FoundingPermit;
import io.paxos.internal.transport.ReplicaDisk;
import org.jspecify.annotations.Nullable;

/**
 * Locates the files of {@link DirectoryUpkeep} that can lie outside the journal's directory.
 *
 * @param replicas null for a lone node
 */
public record UpkeepFiles(FoundingPermit permit, @Nullable ReplicaDisk replicas) {}
