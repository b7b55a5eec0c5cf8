// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.machine;

import static io.paxos.internal.simulation.machine.StoreMistake.FORK_IS_INCOMPLETE;
import static io.paxos.internal.simulation.machine.StoreMistake.FORK_MISSES_COMMITS;
import static io.paxos.internal.simulation.machine.StoreMistake.FORK_SHARES_FILES;
import static io.paxos.internal.simulation.machine.StoreMistake.RETAIN_IS_NOT_STORED;
import static io.paxos.internal.simulation.machine.StoreMistake.RETAIN_SKIPS_TRANSACTION;

import io.paxos.internal.simulation.client.DirectoryCopies;
import io.paxos.internal.simulation.machine.StoreUnderTest.CopyOrigin;
import io.paxos.model.HashSlotRange;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;

/** Checks that a fork holds exactly the last commit, and that {@code retain} belongs to the open transaction. */
final class ForkCheck {
    private static final int COMMANDS_PER_STEP = 50;

    private final CheckSubject<?> subject;
    private final StoreUnderTest store;
    private final GuardedStore files;

    ForkCheck(CheckSubject<?> subject, ExpectedOutputs expected) {
        this.subject = subject;
        this.store = new StoreUnderTest(subject, expected);
        this.files = store.instance.store();
    }

    void run(HashSlotRange range) {
        commitSome();
        Path fork = subject.stores().newDirectory();
        files.fork(fork);
        CopyOrigin origin = originOf("");
        DirectoryCopies.findIrregular(fork).ifPresent(entry -> {
            throw FORK_SHARES_FILES.failure(subject, entry + " is not a regular file");
        });
        Path atOnce = subject.stores().copyOf(fork);
        commitSome();
        store.flush();
        if (!DirectoryCopies.areEqual(fork, atOnce)) {
            throw FORK_SHARES_FILES.failure(subject, "a later commit has changed the files of " + origin.files());
        }
        store.verify(fork, origin);

        Path checkpoint = subject.stores().newDirectory();
        forkDuring("checkpoint", () -> files.checkpoint(checkpoint));
        forkDuring("flush", files::flush);
        retainInTransaction(range);
    }

    private void commitSome() {
        store.apply(COMMANDS_PER_STEP);
        store.commit();
    }

    private CopyOrigin originOf(String moment) {
        String name = "a fork taken after " + store.describeLastCommand() + moment;
        return new CopyOrigin(name, store.lastCommit(), FORK_MISSES_COMMITS, FORK_IS_INCOMPLETE);
    }

    private void forkDuring(String method, Runnable call) {
        commitSome();
        Path fork = subject.stores().newDirectory();
        store.runDuring(method, call, running -> files.fork(fork));
        store.verify(fork, originOf(", during " + method));
    }

    private void retainInTransaction(HashSlotRange range) {
        GuardedMachine machine = store.instance.machine();
        CopyOrigin uncommitted = new CopyOrigin(
                "a store that was closed after retain, without a commit",
                store.lastCommit(),
                RETAIN_SKIPS_TRANSACTION,
                RETAIN_SKIPS_TRANSACTION);
        machine.retain(range);
        files.flush();
        files.close();
        store.verify(subject.stores().copyOf(files.directory()), uncommitted);

        files.open(files.directory(), uncommitted.files());
        machine.retain(range);
        byte[] expected = machine.digest();
        files.commit(Map.of());
        files.flush();
        files.close();
        DiskInstance next = subject.newDiskInstance();
        next.store().open(files.directory(), "a store that was closed after retain and a commit");
        byte[] actual = next.machine().digest();
        if (!Arrays.equals(expected, actual)) {
            throw RETAIN_IS_NOT_STORED.failure(
                    subject, "the digest differs after a restart: " + RecordedBytes.difference(expected, actual));
        }
    }
}
