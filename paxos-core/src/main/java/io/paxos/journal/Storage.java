// SPDX-License-Identifier: Apache-2.0
package io.paxos.journal;

/**
 * The type of the directory argument in the inspections of the first release. {@link FileStorage} implements it.
 *
 * @deprecated pass the path to {@link JournalInspection#of(java.nio.file.Path)} or {@code SnapshotInspection.of(Path)}
 */
@Deprecated
public interface Storage extends io.paxos.storage.Storage {}
