// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.machine;

/** The violations of the contract of a machine on disk that the checks can name, each with its remedy. */
enum StoreMistake {
    FIELDS_NOT_RELOADED("open does not reload the state", "commit must store every field, and open must load it"),
    FIELDS_NOT_RESET(
            "open keeps state of the previous store",
            "open must replace every field and cache, also for an empty store"),
    FLUSH_LOSES_COMMITS("flush does not make commits durable", "flush must write all buffered commits, and force them"),
    AUTOCOMMIT(
            "writes of the open transaction survive a crash",
            "turn off autocommit: the writes of apply may take effect only with commit, and not with flush"),
    SEPARATE_METADATA(
            "state and metadata are not committed atomically", "write the metadata in the transaction of the state"),
    PARTIAL_METADATA("the metadata is not committed atomically", "write all keys in the transaction of the state"),
    CLOSE_COMMITS("close commits the open transaction", "close must roll it back"),
    CHECKPOINT_MISSES_COMMITS(
            "checkpoint misses commits", "include the commits that are only in memory or in a write-ahead log"),
    CHECKPOINT_IS_INCOMPLETE(
            "checkpoint separates state and metadata", "copy the whole state and all metadata of the same commit"),
    CHECKPOINT_HAS_OPEN_TRANSACTION(
            "checkpoint includes the open transaction",
            "copy only committed data, for example with a second connection"),
    CHECKPOINT_IS_TORN(
            "checkpoint is inconsistent while commits continue",
            "copy from a snapshot or a read transaction of the store"),
    CHECKPOINT_SHARES_FILES(
            "checkpoint shares files with the store", "use no symbolic links, and hard links only to immutable files"),
    FORK_MISSES_COMMITS("fork misses commits", "include the commits that are only in memory or in a write-ahead log"),
    FORK_IS_INCOMPLETE("fork separates state and metadata", "copy the whole state and all metadata of the last commit"),
    FORK_SHARES_FILES(
            "fork shares files with the store", "use no symbolic links, and hard links only to immutable files"),
    RETAIN_SKIPS_TRANSACTION(
            "retain takes effect without a commit", "write into the open transaction, and free disk space later"),
    RETAIN_IS_NOT_STORED("commit does not store the effect of retain", "store the range, or delete the rows"),
    SIDE_EFFECT(
            "flush or checkpoint changes the state",
            "they run on another thread, and must not touch the open transaction; query must change nothing either");

    private final String finding;
    private final String advice;

    StoreMistake(String finding, String advice) {
        this.finding = finding;
        this.advice = advice;
    }

    AssertionError failure(CheckSubject<?> subject, String evidence) {
        return subject.failure(finding + ": " + evidence, advice);
    }
}
