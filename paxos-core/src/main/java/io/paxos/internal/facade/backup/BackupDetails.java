// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.backup;

import io.paxos.BackupInfo;
import io.paxos.model.ClusterId;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The result of {@link DirectoryBackups#inspect}.
 *
 * @param info the last slot and the length
 * @param cluster the name of the cluster; null for a plain snapshot file
 * @param writtenAt when the backup was written; null for a plain snapshot file, and for backups of earlier releases
 */
public record BackupDetails(
        BackupInfo info,
        @Nullable ClusterId cluster,
        @Nullable Instant writtenAt) {}
