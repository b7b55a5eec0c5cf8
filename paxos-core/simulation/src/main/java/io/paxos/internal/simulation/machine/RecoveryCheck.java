// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.machine;

import static io.paxos.internal.simulation.machine.StoreMistake.AUTOCOMMIT;
import static io.paxos.internal.simulation.machine.StoreMistake.CLOSE_COMMITS;
import static io.paxos.internal.simulation.machine.StoreMistake.FIELDS_NOT_RELOADED;
import static io.paxos.internal.simulation.machine.StoreMistake.FIELDS_NOT_RESET;
import static io.paxos.internal.simulation.machine.StoreMistake.FLUSH_LOSES_COMMITS;
import static io.paxos.internal.simulation.machine.StoreMistake.SEPARATE_METADATA;

import io.paxos.internal.simulation.client.DirectoryCopies;
import io.paxos.internal.simulation.machine.StoreUnderTest.CopyOrigin;
import io.paxos.simulation.StateMachineCheck;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks that a store reopens with the state and the metadata of one commit, after a kill or a close.
 *
 * <p>Each step adds one circumstance to those that have passed. So the first failure names the mistake.
 */
public final class RecoveryCheck {

    private static final int[] BATCH_SIZES = {1, 6, 40};
    private static final int COPY_ATTEMPTS_MAX = 100;
    private static final long COPY_PAUSE_MILLIS = 10;

    private final CheckSubject<?> subject;
    private final ExpectedOutputs expected;
    private boolean hasSkippedKills;

    /** Runs all checks of {@link StateMachineCheck#assertRecovers}. */
    public static void run(CheckSubject<?> subject, CommandScript<?> script) {
        MetadataCheck metadata = new MetadataCheck(subject);
        metadata.run();
        ExpectedOutputs expected = new ExpectedOutputs(subject, script);
        RecoveryCheck recovery = new RecoveryCheck(subject, expected);
        recovery.reopen();
        metadata.reopen();
        recovery.killAndClose();
        new CheckpointCheck(subject, expected).run();
        if (!expected.hasDigest()) {
            subject.warn(
                    "the store has no digest, so the check can miss a state that is committed without its"
                            + " metadata",
                    "implement StateMachine.digest, extend SqliteStateMachine or RocksStateMachine, or call"
                            + " withDigest");
        }
    }

    public RecoveryCheck(CheckSubject<?> subject, ExpectedOutputs expected) {
        this.subject = subject;
        this.expected = expected;
    }

    /** Reopens stores that were flushed and closed, with a new instance and with a used one. */
    public void reopen() {
        StoreUnderTest store = new StoreUnderTest(subject, expected);
        for (int batchSize : BATCH_SIZES) {
            store.apply(batchSize);
            store.commit();
        }
        store.flush();
        Path files = closeAndRename(store);
        store.verify(
                subject.stores().copyOf(files),
                origin(store, "a store that was flushed and closed", FIELDS_NOT_RELOADED));

        StoreUnderTest other = new StoreUnderTest(subject, expected);
        other.apply(100);
        other.commit();
        other.apply(10);
        DiskInstance used = other.instance;
        used.store().close();
        store.verify(
                used,
                files,
                new CopyOrigin(
                        "another store of a used instance", store.lastCommit(), FIELDS_NOT_RESET, FIELDS_NOT_RESET));

        used.store().openEmpty();
        String difference =
                used.store().metadata(0) != null ? "metadata exists" : expected.differenceFromState(used.machine(), 0);
        if (difference != null) {
            throw FIELDS_NOT_RESET.failure(subject, "in an empty store of a used instance, " + difference);
        }
        used.store().close();
    }

    void killAndClose() {
        StoreUnderTest store = new StoreUnderTest(subject, expected);
        killBetweenTransactions(store);
        killInTransactions(store);
        killInCommits(store);

        store.apply(2);
        store.flushOnSnapshotThread(true);
        store.commit();
        kill(store, "after a flush during which commits continued", SEPARATE_METADATA);

        store.flush();
        store.apply(20);
        store.verify(closeAndRename(store), origin(store, "a store that was closed after apply", CLOSE_COMMITS));
        if (hasSkippedKills) {
            subject.warn(
                    "some kills were not checked: the store's files kept changing during " + COPY_ATTEMPTS_MAX
                            + " attempts to copy them",
                    "slow down the store's background threads in this test");
        }
    }

    private void killBetweenTransactions(StoreUnderTest store) {
        for (int batchSize : BATCH_SIZES) {
            store.apply(batchSize);
            store.commit();
            kill(store, "after commit", SEPARATE_METADATA);
        }
        store.flush();
        kill(store, "after flush", SEPARATE_METADATA);
    }

    private void killInTransactions(StoreUnderTest store) {
        for (int batchSize : BATCH_SIZES) {
            store.apply(batchSize);
            kill(store, "after apply", AUTOCOMMIT);
            store.commit();
        }
        store.apply(20);
        store.flushOnSnapshotThread(false);
        kill(store, "after apply and flush", AUTOCOMMIT);
        store.commit();
    }

    /** Copies the files whenever {@code commit} reads its argument, and verifies the copies that differ. */
    private void killInCommits(StoreUnderTest store) {
        Path directory = store.instance.store().directory();
        for (int batchSize : new int[] {6, 20}) {
            List<Path> copies = new ArrayList<>();
            store.apply(batchSize);
            store.commit(metadata -> new WatchedMetadata(metadata, () -> {
                Path copy = subject.stores().newDirectory();
                if (copyAsAfterKill(directory, copy)
                        && copies.stream().noneMatch(earlier -> DirectoryCopies.areEqual(earlier, copy))) {
                    copies.add(copy);
                }
            }));
            CopyOrigin origin = origin(store, "the files of a kill during commit", SEPARATE_METADATA);
            copies.forEach(copy -> store.verify(copy, origin));
        }
    }

    private void kill(StoreUnderTest store, String moment, StoreMistake ifMixed) {
        Path copy = subject.stores().newDirectory();
        if (copyAsAfterKill(store.instance.store().directory(), copy)) {
            store.verify(copy, origin(store, "the files of a kill " + moment, ifMixed));
        }
        DirectoryCopies.delete(copy);
    }

    /** Returns false if background threads of the store leave no time for a consistent copy. */
    private boolean copyAsAfterKill(Path directory, Path copy) {
        for (int attempt = 0; attempt < (hasSkippedKills ? 1 : COPY_ATTEMPTS_MAX); attempt++) {
            if (DirectoryCopies.copyAtOneInstant(directory, copy)) {
                return true;
            }
            subject.progress().sleepUntil(subject.progress().elapsedMillis() + COPY_PAUSE_MILLIS);
        }
        hasSkippedKills = true;
        return false;
    }

    /** A node also renames the directory of a closed store. */
    private Path closeAndRename(StoreUnderTest store) {
        store.instance.store().close();
        Path renamed = subject.stores().newDirectory();
        DirectoryCopies.rename(store.instance.store().directory(), renamed);
        return renamed;
    }

    private static CopyOrigin origin(StoreUnderTest store, String files, StoreMistake ifMixed) {
        return new CopyOrigin(files, store.flushedCommit(), FLUSH_LOSES_COMMITS, ifMixed);
    }
}
