// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.world;

import io.paxos.internal.snapshot.StoreArchive;
import io.paxos.internal.storage.DirectoryTree;
import io.paxos.internal.storage.StorageFile;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * The directories of a node's stores on its {@link SimulatedDisk}. They have no subdirectories. After a power loss,
 * each directory has the entries of its last force, or of any later moment.
 */
public final class SimulatedTree implements DirectoryTree {
    private static final String PREFIX = StoreArchive.STORE_DIRECTORY + "/";

    private final SimulatedDisk disk;
    private final DirectoryEntries<DirectoryEntries<SimulatedFile>> root = new DirectoryEntries<>();

    SimulatedTree(SimulatedDisk disk) {
        this.disk = disk;
    }

    // ---- faults and copies ----------------------------------------------------------------------------------

    void losePower(SplittableRandom random) {
        root.losePower(random);
        for (DirectoryEntries<SimulatedFile> directory : root.current().values()) {
            directory.losePower(random);
            directory.current().values().forEach(file -> file.losePower(random));
        }
    }

    /** Returns the contents of all files, by their paths in the node's directory. */
    public SortedMap<String, byte[]> copy() {
        SortedMap<String, byte[]> copy = new TreeMap<>();
        root.current()
                .forEach((directory, files) -> files.current()
                        .forEach((name, file) -> copy.put(PREFIX + directory + "/" + name, file.content())));
        return copy;
    }

    static boolean holds(String pathInNodeDirectory) {
        return pathInNodeDirectory.startsWith(PREFIX);
    }

    /** Replaces all files with those of a {@link #copy}. Ignores the other files of a node. */
    public void rollBack(Map<String, byte[]> copy) {
        root.keepOnly(new TreeMap<>());
        copy.forEach((path, bytes) -> {
            if (holds(path)) {
                String relative = path.substring(PREFIX.length());
                root.current()
                        .computeIfAbsent(directoryOf(relative), name -> new DirectoryEntries<>())
                        .current()
                        .put(nameOf(relative), new SimulatedFile(bytes.clone()));
            }
        });
    }

    public boolean hasStore() {
        return exists(StoreArchive.CURRENT) || exists(StoreArchive.NEXT);
    }

    // ---- the tree -------------------------------------------------------------------------------------------

    private static String directoryOf(String path) {
        return path.substring(0, path.indexOf('/'));
    }

    private static String nameOf(String path) {
        return path.substring(path.indexOf('/') + 1);
    }

    private DirectoryEntries<SimulatedFile> directory(String name) throws IOException {
        DirectoryEntries<SimulatedFile> directory = root.current().get(name);
        if (directory == null) {
            throw new FileNotFoundException(name);
        }
        return directory;
    }

    @Override
    public boolean exists(String path) {
        return path.equals(ROOT) || root.current().containsKey(path);
    }

    @Override
    public void createDirectory(String path) throws IOException {
        disk.failIfPowerIsCut();
        root.change().putIfAbsent(path, new DirectoryEntries<>());
    }

    @Override
    public List<String> list(String directory) throws IOException {
        return List.copyOf(directory(directory).current().keySet());
    }

    @Override
    public StorageFile create(String path) throws IOException {
        disk.failIfPowerIsCut();
        SimulatedFile file = new SimulatedFile(new byte[0]);
        if (directory(directoryOf(path)).change().putIfAbsent(nameOf(path), file) != null) {
            throw new FileAlreadyExistsException(path);
        }
        return disk.open(file);
    }

    @Override
    public List<String> directories() {
        return List.copyOf(root.current().keySet());
    }

    @Override
    public StorageFile openToWrite(String path) throws IOException {
        return directory(directoryOf(path)).current().containsKey(nameOf(path)) ? open(path) : create(path);
    }

    /** The file also accepts writes. */
    @Override
    public StorageFile open(String path) throws IOException {
        SimulatedFile file = directory(directoryOf(path)).current().get(nameOf(path));
        if (file == null) {
            throw new FileNotFoundException(path);
        }
        return disk.open(file);
    }

    @Override
    public void rename(String from, String to) throws IOException {
        disk.failIfPowerIsCut();
        if (exists(to)) {
            throw new FileAlreadyExistsException(to);
        }
        DirectoryEntries<SimulatedFile> directory = directory(from);
        root.change().remove(from);
        root.current().put(to, directory);
    }

    @Override
    public void moveTo(String from, DirectoryTree target, String to) throws IOException {
        SimulatedTree other = (SimulatedTree) target;
        other.disk.failIfPowerIsCut();
        if (other.exists(to)) {
            throw new FileAlreadyExistsException(to);
        }
        DirectoryEntries<SimulatedFile> directory = directory(from);
        // A rename is atomic, so a power loss must not leave the same files in both trees.
        root.versions.forEach(version -> version.values().removeIf(directory::equals));
        other.root.change().put(to, directory);
    }

    @Override
    public void delete(String directory) throws IOException {
        if (exists(directory)) {
            disk.failIfPowerIsCut();
            directory(directory).change().clear();
            disk.failIfPowerIsCut();
            root.change().remove(directory);
        }
    }

    @Override
    public void force(String directory) throws IOException {
        disk.failIfPowerIsCut();
        DirectoryEntries<?> entries = directory.equals(ROOT) ? root : directory(directory);
        entries.force();
    }

    @Override
    public String describe(String path) {
        return disk + "/" + PREFIX + path;
    }
}
