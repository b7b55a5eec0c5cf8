// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.client;

import static io.paxos.internal.base.Checks.checkIo;

import io.paxos.DiskStateMachine;
import io.paxos.KeyedStateMachine;
import io.paxos.StateMachine;
import io.paxos.TransactionalStateMachine;
import io.paxos.internal.simulation.machine.GuardedStore;
import io.paxos.internal.simulation.machine.MachineCallException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * Owns the directories and the open stores of one check or one simulated run. Touches no file until a {@link
 * DiskStateMachine} needs one. It can be used again after {@link #close}. Not thread-safe.
 */
public final class TemporaryStores implements AutoCloseable {

    /** Callers abandon machines without notice, as at a simulated crash. Older ones are closed until their next use. */
    public static final int ACTIVE_MACHINES_MAX = 16;

    private final SplittableRandom random;
    private final @Nullable Path parent;
    private final List<GuardedStore> openStores = new ArrayList<>();
    private final Set<AdaptedDiskMachine> activeByLastUse = new LinkedHashSet<>();
    private final List<Path> checkpoints = new ArrayList<>();
    private @Nullable Path root;
    private int directories;
    private boolean hasSeenDiskMachine;
    private boolean hasSeenKeyedMachine;
    private boolean hasSeenTransactionalMachine;

    /**
     * @param seed decides the batches
     * @param parent null for the system's temporary directory
     */
    public TemporaryStores(long seed, @Nullable Path parent) {
        this.random = new SplittableRandom(seed);
        this.parent = parent;
    }

    /** Presents a machine on disk as an ordinary one, with random batches. Returns any other machine as it is. */
    public StateMachine adapt(StateMachine machine) {
        hasSeenKeyedMachine |= machine instanceof KeyedStateMachine;
        hasSeenTransactionalMachine |= machine instanceof TransactionalStateMachine each && each.isTransactional();
        if (!(machine instanceof DiskStateMachine onDisk)) {
            return machine;
        }
        hasSeenDiskMachine = true;
        SplittableRandom batches = random.split();
        return new AdaptedDiskMachine(onDisk, this, () -> 1 + batches.nextInt(1 << batches.nextInt(7)));
    }

    public boolean hasSeenDiskMachine() {
        return hasSeenDiskMachine;
    }

    public boolean hasSeenKeyedMachine() {
        return hasSeenKeyedMachine;
    }

    public boolean hasSeenTransactionalMachine() {
        return hasSeenTransactionalMachine;
    }

    public Path newDirectory() {
        try {
            if (root == null) {
                root = parent == null
                        ? Files.createTempDirectory("paxos-stores-")
                        : Files.createTempDirectory(parent, "stores-");
            }
            return Files.createDirectory(root.toAbsolutePath().resolve(Integer.toString(++directories)));
        } catch (IOException failed) {
            throw new UncheckedIOException("cannot create a temporary directory for a store", failed);
        }
    }

    public Path copyOf(Path directory) {
        Path copy = newDirectory();
        DirectoryCopies.copy(directory, copy);
        return copy;
    }

    /** Returns the number under which {@link #checkpoint} finds the directory. */
    int addCheckpoint(Path directory) {
        checkpoints.add(directory);
        return checkpoints.size() - 1;
    }

    Path checkpoint(int number) throws IOException {
        checkIo(number >= 0 && number < checkpoints.size(), "there is no checkpoint " + number);
        return checkpoints.get(number);
    }

    public void onOpened(GuardedStore store) {
        openStores.add(store);
    }

    public void onClosed(GuardedStore store) {
        openStores.remove(store);
    }

    void onUse(AdaptedDiskMachine machine) {
        activeByLastUse.remove(machine);
        activeByLastUse.add(machine);
        if (activeByLastUse.size() > ACTIVE_MACHINES_MAX) {
            AdaptedDiskMachine oldest = activeByLastUse.iterator().next();
            activeByLastUse.remove(oldest);
            oldest.suspend();
        }
    }

    /** Closes all stores and deletes all directories, also if a store fails to close. */
    @Override
    public void close() {
        MachineCallException firstFailure = null;
        for (GuardedStore store : List.copyOf(openStores)) {
            try {
                store.close();
            } catch (MachineCallException failure) {
                firstFailure = firstFailure == null ? failure : firstFailure;
            }
        }
        activeByLastUse.clear();
        checkpoints.clear();
        Path used = root;
        root = null;
        if (used != null) {
            DirectoryCopies.delete(used);
        }
        if (firstFailure != null) {
            throw firstFailure;
        }
    }
}
