// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.machine;

import io.paxos.DiskStateMachine;
import io.paxos.KeyedDiskStateMachine;
import io.paxos.internal.base.ThrowingRunnable;
import io.paxos.internal.simulation.client.TemporaryStores;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Calls the methods that {@link DiskStateMachine} adds. Reports exceptions as {@link MachineCallException}. */
public final class GuardedStore {

    private final DiskStateMachine machine;
    private final TemporaryStores stores;
    private @Nullable Path directory;
    private boolean isOpen;
    private String origin = "";

    public GuardedStore(DiskStateMachine machine, TemporaryStores stores) {
        this.machine = machine;
        this.stores = stores;
    }

    public boolean isOpen() {
        return isOpen;
    }

    public Path directory() {
        return Objects.requireNonNull(directory);
    }

    public void openEmpty() {
        open(stores.newDirectory(), "a new store");
    }

    /**
     * Opens the store in these files.
     *
     * @param description names the files in messages, such as "a checkpoint"
     */
    public void open(Path files, String description) {
        origin = description;
        call("open", () -> machine.open(files));
        directory = files;
        isOpen = true;
        stores.onOpened(this);
    }

    public void commit(Map<Long, byte[]> metadata) {
        call("commit", () -> machine.commit(metadata));
    }

    byte @Nullable [] metadata(long key) {
        return MachineCallException.guard(
                        "metadata",
                        () -> "for key " + key + " of " + origin,
                        () -> Optional.ofNullable(machine.metadata(key)))
                .orElse(null);
    }

    public void flush() {
        call("flush", machine::flush);
    }

    public void checkpoint(Path emptyDirectory) {
        call("checkpoint", () -> machine.checkpoint(emptyDirectory));
    }

    void fork(Path emptyDirectory) {
        call("fork", () -> ((KeyedDiskStateMachine) machine).fork(emptyDirectory));
    }

    /** Has no effect on a closed store. */
    public void close() {
        if (isOpen) {
            isOpen = false;
            stores.onClosed(this);
            call("close", machine::close);
        }
    }

    private void call(String method, ThrowingRunnable<Exception> call) {
        MachineCallException.run(method, () -> "for " + origin, call);
    }
}
