// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.node;

import io.paxos.DiskStateMachine;
import io.paxos.KeyedDiskStateMachine;
import io.paxos.internal.base.ThrowingRunnable;
import io.paxos.internal.base.UserFailures;
import io.paxos.internal.node.apply.store.DiskApplication;
import io.paxos.internal.storage.DirectoryTree;
import io.paxos.internal.storage.FileTree;
import java.io.IOException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Adapts the application's {@link DiskStateMachine} to the driver. Every failure becomes an {@link IOException}. */
final class DiskMachineAdapter extends StateMachineAdapter implements DiskApplication {

    private final DiskStateMachine machine;
    private final FileTree tree;

    DiskMachineAdapter(DiskStateMachine machine, FileTree tree) {
        super(machine);
        this.machine = machine;
        this.tree = tree;
    }

    /** A commit can wait for the disk, so it must not run on a thread of the transport. */
    @Override
    public boolean appliesQuickly() {
        return false;
    }

    @Override
    public DirectoryTree tree() {
        return tree;
    }

    @Override
    public void open(String directory) throws IOException {
        run(() -> machine.open(tree.resolve(directory)));
    }

    @Override
    public void commit(Map<Long, byte[]> metadata) throws IOException {
        run(() -> machine.commit(metadata));
    }

    @Override
    public byte @Nullable [] metadata(long key) throws IOException {
        byte[][] value = new byte[1][];
        run(() -> value[0] = machine.metadata(key));
        return value[0];
    }

    @Override
    public void flush() throws IOException {
        run(machine::flush);
    }

    @Override
    public void checkpoint(String emptyDirectory) throws IOException {
        run(() -> machine.checkpoint(tree.resolve(emptyDirectory)));
    }

    @Override
    public void fork(String emptyDirectory) throws IOException {
        run(() -> ((KeyedDiskStateMachine) machine).fork(tree.resolve(emptyDirectory)));
    }

    @Override
    public void close() throws IOException {
        run(machine::close);
    }

    private static void run(ThrowingRunnable<Exception> call) throws IOException {
        try {
            UserFailures.run("the store", call);
        } catch (Exception | AssertionError | LinkageError | StackOverflowError thrown) {
            throw new IOException(thrown.toString(), thrown);
        }
    }
}
