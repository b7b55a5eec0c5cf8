// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.machine;

import static io.paxos.internal.simulation.machine.StoreMistake.CHECKPOINT_HAS_OPEN_TRANSACTION;
import static io.paxos.internal.simulation.machine.StoreMistake.CHECKPOINT_IS_INCOMPLETE;
import static io.paxos.internal.simulation.machine.StoreMistake.CHECKPOINT_IS_TORN;
import static io.paxos.internal.simulation.machine.StoreMistake.CHECKPOINT_MISSES_COMMITS;
import static io.paxos.internal.simulation.machine.StoreMistake.CHECKPOINT_SHARES_FILES;

import io.paxos.internal.simulation.client.DirectoryCopies;
import io.paxos.internal.simulation.machine.StoreUnderTest.CopyOrigin;
import java.nio.file.Path;

/** Checks that a checkpoint holds one commit that does not precede the call, whatever the apply thread does. */
public final class CheckpointCheck {

    private static final int CONCURRENT_CHECKPOINTS = 3;

    private final CheckSubject<?> subject;
    private final StoreUnderTest store;

    public CheckpointCheck(CheckSubject<?> subject, ExpectedOutputs expected) {
        this.subject = subject;
        this.store = new StoreUnderTest(subject, expected);
    }

    public void run() {
        store.apply(20);
        store.commit();
        Path first = checkpoint("between transactions", false, CHECKPOINT_IS_INCOMPLETE);
        Path firstAtOnce = subject.stores().copyOf(first);

        store.apply(20);
        store.commit();
        store.flush();
        if (!DirectoryCopies.areEqual(first, firstAtOnce)) {
            throw CHECKPOINT_SHARES_FILES.failure(subject, "a later commit has changed the files of a checkpoint");
        }
        DirectoryCopies.delete(first); // the store must not need it

        store.apply(20);
        checkpoint("after apply", false, CHECKPOINT_HAS_OPEN_TRANSACTION);
        for (int i = 0; i < CONCURRENT_CHECKPOINTS; i++) {
            store.apply(2);
            store.commit();
            checkpoint("while commits continued", true, CHECKPOINT_IS_TORN);
        }
        store.apply(20);
        store.instance.store().close();
    }

    private Path checkpoint(String moment, boolean commitsContinue, StoreMistake ifMixed) {
        CopyOrigin origin =
                new CopyOrigin("a checkpoint taken " + moment, store.lastCommit(), CHECKPOINT_MISSES_COMMITS, ifMixed);
        Path files = subject.stores().newDirectory();
        store.runOnSnapshotThread("checkpoint", () -> store.instance.store().checkpoint(files), commitsContinue);
        DirectoryCopies.findIrregular(files).ifPresent(entry -> {
            throw CHECKPOINT_SHARES_FILES.failure(subject, entry + " is not a regular file");
        });
        store.verify(subject.stores().copyOf(files), origin);
        return files;
    }
}
