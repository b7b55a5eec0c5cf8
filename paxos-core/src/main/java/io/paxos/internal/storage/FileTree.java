// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.storage;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A {@link DirectoryTree} on the file system. Its own directory may be a mount point or a symbolic link. Creating
 * it touches no file.
 */
public record FileTree(Path root) implements DirectoryTree {

    public Path resolve(String path) {
        return root.resolve(path);
    }

    @Override
    public boolean exists(String path) throws IOException {
        try {
            Files.readAttributes(resolve(path), BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
            return true;
        } catch (NoSuchFileException missing) {
            return false;
        }
    }

    @Override
    public void createDirectory(String path) throws IOException {
        FileStorage.makeDirectories(root, FileModes.ofNewDirectory(root));
        Files.createDirectories(resolve(path), FileModes.ofNewDirectory(root));
    }

    @Override
    public List<String> list(String directory) throws IOException {
        List<String> paths = new ArrayList<>();
        collect(resolve(directory), "", paths);
        Collections.sort(paths);
        return paths;
    }

    @Override
    public List<String> directories() throws IOException {
        return names().stream()
                .filter(name -> Files.isDirectory(resolve(name), LinkOption.NOFOLLOW_LINKS))
                .toList();
    }

    /** Returns the names of all entries directly below the tree's own directory, sorted. */
    public List<String> names() throws IOException {
        return entriesOf(root).stream()
                .filter(entry -> !WindowsFiles.isLeftover(entry))
                .map(entry -> entry.getFileName().toString())
                .sorted()
                .toList();
    }

    private static void collect(Path directory, String prefix, List<String> paths) throws IOException {
        for (Path entry : entriesOf(directory)) {
            String path = prefix + entry.getFileName();
            if (Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS)) {
                paths.add(path + "/");
                collect(entry, path + "/", paths);
            } else if (Files.isRegularFile(entry, LinkOption.NOFOLLOW_LINKS)) {
                paths.add(path);
            } else {
                throw new IOException(entry + " is neither a regular file nor a directory");
            }
        }
    }

    @Override
    public long usableBytes() {
        return root.getFileSystem().equals(FileSystems.getDefault())
                        && root.toFile().getTotalSpace() > 0
                ? root.toFile().getUsableSpace()
                : Storage.UNKNOWN_BYTES;
    }

    /** Opens no file, because closing it would release the store's POSIX locks. */
    @Override
    public long estimateBytes(String directory) throws IOException {
        return bytesBelow(resolve(directory));
    }

    private static long bytesBelow(Path directory) throws IOException {
        long bytes = 0;
        for (Path entry : entriesOf(directory)) {
            bytes += bytesOf(entry);
        }
        return bytes;
    }

    private static long bytesOf(Path entry) throws IOException {
        try {
            BasicFileAttributes found =
                    Files.readAttributes(entry, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
            return found.isDirectory() ? bytesBelow(entry) : found.size();
        } catch (NoSuchFileException deleted) {
            return 0;
        }
    }

    static List<Path> entriesOf(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.toList();
        } catch (UncheckedIOException failed) {
            throw new IOException(directory + " cannot be listed", failed);
        }
    }

    @Override
    public StorageFile create(String path) throws IOException {
        return openWith(path, StandardOpenOption.CREATE_NEW);
    }

    @Override
    public StorageFile openToWrite(String path) throws IOException {
        return openWith(path, StandardOpenOption.CREATE);
    }

    private StorageFile openWith(String path, StandardOpenOption creation) throws IOException {
        return new ChannelFile(PortableFiles.open(
                resolve(path), Set.of(creation, StandardOpenOption.WRITE), FileModes.ofNewFileIn(root)));
    }

    @Override
    public StorageFile open(String path) throws IOException {
        return new ChannelFile(PortableFiles.open(resolve(path), Set.of(StandardOpenOption.READ)));
    }

    @Override
    public void moveTo(String from, DirectoryTree target, String to) throws IOException {
        PortableFiles.rename(resolve(from), ((FileTree) target).resolve(to));
    }

    @Override
    public void rename(String from, String to) throws IOException {
        PortableFiles.rename(resolve(from), resolve(to));
    }

    @Override
    public void delete(String directory) throws IOException {
        BusyFileWait.LONG.change(root, () -> deleteOnce(directory));
    }

    @Override
    public boolean tryDelete(String directory) throws IOException {
        try {
            BusyFileWait.SHORT.change(root, () -> deleteOnce(directory));
            return true;
        } catch (IOException refused) {
            if (!BusyFileWait.mayBeBusy(root, refused)) {
                throw refused;
            }
            return false;
        }
    }

    private void deleteOnce(String directory) throws IOException {
        if (WindowsFiles.isWindows(root) && !directory.equals(ROOT)) { // no leftover may leave the tree
            WindowsFiles.deleteTree(resolve(directory));
        } else {
            deleteRecursively(resolve(directory));
        }
    }

    private static void deleteRecursively(Path path) throws IOException {
        if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
            for (Path entry : entriesOf(path)) {
                deleteRecursively(entry);
            }
        }
        Files.deleteIfExists(path);
    }

    @Override
    public void force(String directory) throws IOException {
        FileStorage.force(resolve(directory));
    }

    @Override
    public String describe(String path) {
        return resolve(path).toString();
    }
}
