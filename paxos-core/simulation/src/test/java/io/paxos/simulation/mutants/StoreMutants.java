// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.mutants;

import java.util.List;

/** Bugs that separate a store from the node's log, sessions or results. */
final class StoreMutants {
    private static final String APPLIER = "LogApplier";
    private static final String DIGESTS = "DigestRecorder";
    private static final String STATE = "DiskState";
    private static final String DIRECTORY = "StoreDirectory";
    private static final String REPLAY = "StoreReplayTest#";
    private static final String CRASHES = "StoreCrashTest#";

    private static final String TRANSFER = "UnpackedTransferTest#";

    private static final String DIVERGED = "DivergedStateScenesTest#";
    private static final String SCRIPTED = "only a scripted run has a wrong result";

    private StoreMutants() {}

    static List<Mutant> all() {
        return List.of(
                Mutant.of("replay-calls-apply", "R10", "a restart applies commands that the store includes")
                        .in(APPLIER, "stored != null && slot <= stored.storeSlot()", "stored != null && slot < 0")
                        .inRunsWithStores(),
                Mutant.of("base-lowers-the-slot", "R10", "a new base hides the slots that the store applied after it")
                        .in("StoreMetadata", "Math.max(head.slot(), base.slot())", "base.slot()")
                        .inRunsWithStores(),
                Mutant.of("replay-drops-results", "R10", "a retry after a restart finds no result")
                        .in("CommandApplier", "result = StoredSlot.resultOf(command);", "result = null;")
                        .caughtBy(
                                REPLAY + "replayRestoresTheResultsWithoutTheStateMachine",
                                "a missing result is a legal answer"),
                Mutant.of("replay-reports-a-digest", "R10", "the digest of a later state is compared")
                        .in(
                                DIGESTS,
                                "holdsResults ? OptionalLong.empty() : application.digest()",
                                "application.digest()")
                        .caughtBy(REPLAY + "replayReportsOnlyTheHashOfTheLog", "the workload has no digest"),
                Mutant.of("stored-results-compared", "R10", "results of another release count as this one's")
                        .in(DIGESTS, "chain.omitResults();", "")
                        .inRunsWithStores(),
                Mutant.of(
                                "diverged-store-not-marked",
                                "C2",
                                "a node that stopped as diverged starts on its store again")
                        .in("StateStanding", "workers.markAsDiverged();", "")
                        .caughtBy(DIVERGED + "divergedStoreIsRefusedUntilItIsReplaced", SCRIPTED),
                Mutant.of("diverged-snapshot-kept", "C2", "a node that stopped as diverged restores its own snapshot")
                        .in("DivergenceMarker", "directory.rename(name, newName);", "")
                        .caughtBy(DIVERGED + "divergedNodeInMemoryDoesNotRestoreItsSnapshots", SCRIPTED),
                Mutant.of("restart-forgets-results", "C2", "a restart hides a wrong result of the current interval")
                        .in(DIGESTS, "chain.continueResults(stored.hashes().loadedInterval());", "")
                        .caughtBy(DIVERGED + "wrongResultJustBeforeACrashIsFoundAfterTheRestart", SCRIPTED),
                Mutant.of("restart-forgets-comparisons", "C2", "a restart hides a comparison that had not ended")
                        .in(DIGESTS, "digests.addAll(stored.hashes().comparisons());", "")
                        .caughtBy(DIVERGED + "comparisonThatACrashInterruptsEndsAfterTheRestart", SCRIPTED),
                Mutant.of("store-slot-counts-as-installed", "R7", "after a power loss of all, a node fetches the state")
                        .in(STATE, "baseSlot < floor && floor <= storeSlot()", "baseSlot < storeSlot()")
                        .in(STATE, "advanceBase(floor);", "advanceBase(storeSlot());")
                        .caughtBy(CRASHES + "storeAheadOfTheLogNeedsNoCopy", "a needless copy breaks no property"),
                Mutant.of("floor-rises-without-flush", "R10", "the log is trimmed although the store is not durable")
                        .in("StoreKeeper", "state.flush(flush.base());", "")
                        .inRunsWithStores(),
                Mutant.of("old-tables-become-the-base", "R10", "tables from before an installation replace its base")
                        .in(STATE, "if (base.slot() > baseSlot) {", "if (base.slot() != baseSlot) {")
                        .caughtBy(
                                REPLAY + "tablesFromBeforeAnInstallationAreDiscarded",
                                "the installation must fall between two steps of a flush"),
                Mutant.of("result-batches-deleted-early", "R10", "a restart lacks the results after the base")
                        .in("StoreMetadata", "Math.min(head.batchAfterBase(),", "Math.min(head.batchAfterBase() + 1,")
                        .in("StoreHead", "oldestBatch, 1, batchAfterBase)", "oldestBatch, 1, batchAfterBase + 1)")
                        .inRunsWithStores(),
                Mutant.of("new-store-not-flushed", "R10", "an incomplete store gets the name current")
                        .in(DIRECTORY, "tree.force(directory);", "")
                        .inRunsWithStores(),
                Mutant.of("received-file-not-forced", "R10", "a power loss empties a file of a fetched store")
                        .in(
                                "ArchiveUnpacker",
                                "missingBytes == 0) {\n                file.force();",
                                "missingBytes == 0) {")
                        .caughtBy(
                                TRANSFER + "filesAreCompleteAndDurableAfterAPowerLossAtAnyCall",
                                "the simulated store has one file, which its flush forces"),
                Mutant.of("resumed-files-not-verified", "R10", "a transfer resumes after damaged files, and never ends")
                        .in("IncomingArchive", "chunks.checksum() != progress.checksum() || ", "")
                        .caughtBy(TRANSFER + "storedFileThatHasChangedIsFetchedAgain", "no fault damages a store"),
                Mutant.of("store-deleted-in-place", "R10", "a power loss leaves a partly deleted store in use")
                        .in(DIRECTORY, "tree.rename(CURRENT, OLD);", "tree.delete(CURRENT);")
                        .caughtBy(
                                CRASHES + "startCompletesAnInstallationThatHasDeletedTheOldStoreForItsSpace",
                                "the power must fail between two calls of one deletion"));
    }
}
