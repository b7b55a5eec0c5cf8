// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.runtime;

import io.paxos.internal.host.agent.HostStorage;
import io.paxos.internal.host.agent.ReplicaDirectory;
import io.paxos.internal.host.agent.Reservation;
import io.paxos.internal.hostlog.HostLog;
import io.paxos.internal.snapshot.StoreArchive;
import io.paxos.internal.storage.DirectoryTree;
import io.paxos.internal.storage.FileStorage;
import io.paxos.internal.storage.FileTree;
import io.paxos.internal.storage.PathCheck;
import io.paxos.internal.storage.Storage;
import io.paxos.internal.storage.Subdirectories;
import io.paxos.internal.transport.ReplicaDisk;
import io.paxos.internal.transport.ReplicaDiskAge;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The subdirectory {@code groups} of a host's directory. */
public final class FileHostStorage implements HostStorage {
    /** The name of the subdirectory. */
    public static final String NAME = "groups";

    private static final String MARK = ".mounted";

    private final FileTree tree;
    private final Subdirectories subdirectories;

    public FileHostStorage(Path hostDirectory) {
        this.tree = new FileTree(PathCheck.locate(hostDirectory).resolve(NAME));
        this.subdirectories = new Subdirectories(tree.resolve(DirectoryTree.ROOT));
    }

    public ReplicaDisk asDisk() {
        return new ReplicaDisk(new FileStorage(tree.resolve(DirectoryTree.ROOT)), this::isMarked);
    }

    public Path pathOf(String name) {
        return tree.resolve(name);
    }

    @Override
    public List<String> list() throws IOException {
        if (!tree.exists(DirectoryTree.ROOT)) {
            return List.of();
        }
        return tree.names().stream()
                .filter(name -> !name.equals(MARK) && !name.equals(HostLog.DIRECTORY))
                .filter(name -> !name.equals(Subdirectories.LOCK) && !name.equals(ReplicaDiskAge.FILE))
                .toList();
    }

    @Override
    public Storage directory(String name) {
        return directory(name, true);
    }

    public FileStorage directory(String name, boolean directWrites) {
        return subdirectories.get(name, directWrites);
    }

    @Override
    public DirectoryTree storesIn(String name) {
        return new FileTree(pathOf(name).resolve(StoreArchive.STORE_DIRECTORY));
    }

    /** See {@link Subdirectories#renewLock}. */
    public void renewLock() throws IOException {
        subdirectories.renewLock();
    }

    /** Deletes the lock files that a crash has left, so that an earlier release can start. Needs the host's lock. */
    public void deleteUnusedLocks() throws IOException {
        for (String name : list()) {
            if (ReplicaDirectory.named(name).isPresent()) {
                subdirectories.deleteUnusedLock(name, "lock");
            }
        }
    }

    @Override
    public void createReserved(String name) throws IOException {
        tree.createDirectory(name);
        tree.create(name + "/" + Reservation.FILE).close();
    }

    @Override
    public void rename(String from, String to) throws IOException {
        tree.rename(from, to);
    }

    @Override
    public void delete(String name) throws IOException {
        tree.delete(name);
    }

    @Override
    public void discard(String name) throws IOException {
        tree.tryDelete(name);
    }

    @Override
    public boolean isMarked() {
        return Files.exists(pathOf(MARK));
    }

    @Override
    public void mark() throws IOException {
        if (!isMarked()) {
            Files.write(pathOf(ReplicaDiskAge.FILE), new byte[0]);
            force(); // A mark without that file would make the disk look like an old copy.
            Files.write(pathOf(MARK), new byte[0]);
        }
    }

    @Override
    public void force() throws IOException {
        if (tree.exists(DirectoryTree.ROOT)) {
            tree.force(DirectoryTree.ROOT);
        }
    }

    @Override
    public Storage logDirectory() {
        return new FileStorage(pathOf(HostLog.DIRECTORY));
    }
}
