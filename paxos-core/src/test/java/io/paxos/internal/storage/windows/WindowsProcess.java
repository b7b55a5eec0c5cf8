// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.storage.windows;

import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.nio.channels.FileChannel;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.AccessMode;
import java.nio.file.CopyOption;
import java.nio.file.DirectoryStream;
import java.nio.file.FileStore;
import java.nio.file.FileSystem;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.nio.file.WatchService;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.FileAttributeView;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.UserPrincipalLookupService;
import java.nio.file.spi.FileSystemProvider;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One process's view of a {@link WindowsVolume}. It wraps the paths of Jimfs, so that all calls reach the volume. */
final class WindowsProcess extends FileSystemProvider {
    private final WindowsVolume volume;
    private final FileSystem memory;
    private final Consumer<String> observer;
    private final FileSystem fileSystem = new View();

    WindowsProcess(WindowsVolume volume, FileSystem memory, Consumer<String> observer) {
        this.observer = observer;
        this.volume = volume;
        this.memory = memory;
    }

    FileSystem fileSystem() {
        return fileSystem;
    }

    private Path wrap(Path path) {
        return (Path) Proxy.newProxyInstance(
                WindowsProcess.class.getClassLoader(), new Class<?>[] {Path.class}, new PathCalls(path));
    }

    private static Path unwrap(Path path) {
        return ((PathCalls) Proxy.getInvocationHandler(path)).path;
    }

    private Path observed(Path path) {
        observer.accept(path.toString());
        return unwrap(path);
    }

    private Path accessible(Path path) throws IOException {
        volume.requireNotDeleted(observed(path));
        return unwrap(path);
    }

    private final class PathCalls implements InvocationHandler {
        private final Path path;

        PathCalls(Path path) {
            this.path = path;
        }

        @Override
        public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments) throws Throwable {
            if (method.getName().equals("getFileSystem")) {
                return fileSystem;
            }
            if (method.getName().equals("iterator")) {
                List<Path> names = new ArrayList<>();
                path.forEach(name -> names.add(wrap(name)));
                return names.iterator();
            }
            Object[] unwrapped = arguments == null
                    ? new Object[0]
                    : Arrays.stream(arguments)
                            .map(each -> each instanceof Path other ? unwrap(other) : each)
                            .toArray();
            try {
                Object result = method.invoke(path, unwrapped);
                return result instanceof Path other ? wrap(other) : result;
            } catch (InvocationTargetException failed) {
                throw failed.getCause();
            }
        }
    }

    private record KeylessAttributes(
            FileTime lastModifiedTime,
            FileTime lastAccessTime,
            FileTime creationTime,
            boolean isRegularFile,
            boolean isDirectory,
            boolean isSymbolicLink,
            boolean isOther,
            long size,
            @Nullable Object fileKey)
            implements BasicFileAttributes {}

    @Override
    public <A extends BasicFileAttributes> A readAttributes(Path path, Class<A> type, LinkOption... options)
            throws IOException {
        if (type != BasicFileAttributes.class) {
            throw new UnsupportedOperationException(type.getName());
        }
        A read = Files.readAttributes(accessible(path), type, options);
        return type.cast(new KeylessAttributes(
                read.lastModifiedTime(),
                read.lastAccessTime(),
                read.creationTime(),
                read.isRegularFile(),
                read.isDirectory(),
                read.isSymbolicLink(),
                read.isOther(),
                read.size(),
                null));
    }

    @Override
    public Map<String, Object> readAttributes(Path path, String attributes, LinkOption... options) {
        throw new UnsupportedOperationException();
    }

    @Override
    public FileChannel newFileChannel(Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes)
            throws IOException {
        return volume.open(this, observed(path), options, attributes);
    }

    @Override
    public SeekableByteChannel newByteChannel(
            Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes) throws IOException {
        return newFileChannel(path, options, attributes);
    }

    @Override
    public DirectoryStream<Path> newDirectoryStream(Path directory, DirectoryStream.Filter<? super Path> filter)
            throws IOException {
        List<Path> entries = new ArrayList<>();
        try (var stream = Files.newDirectoryStream(observed(directory), entry -> filter.accept(wrap(entry)))) {
            stream.forEach(entry -> entries.add(wrap(entry)));
        }
        return new DirectoryStream<>() {
            @Override
            public Iterator<Path> iterator() {
                return entries.iterator();
            }

            @Override
            public void close() {}
        };
    }

    @Override
    public void createDirectory(Path directory, FileAttribute<?>... attributes) throws IOException {
        Files.createDirectory(accessible(directory), attributes);
    }

    @Override
    public void delete(Path path) throws IOException {
        volume.delete(observed(path));
    }

    @Override
    public void move(Path from, Path to, CopyOption... options) throws IOException {
        volume.move(observed(from), unwrap(to), options);
    }

    @Override
    public boolean isSameFile(Path first, Path second) throws IOException {
        return Files.isSameFile(accessible(first), accessible(second));
    }

    @Override
    public FileStore getFileStore(Path path) throws IOException {
        return Files.getFileStore(accessible(path));
    }

    @Override
    public void checkAccess(Path path, AccessMode... modes) throws IOException {
        memory.provider().checkAccess(accessible(path), modes);
    }

    @Override
    public String getScheme() {
        return "windows";
    }

    @Override
    public FileSystem newFileSystem(URI uri, Map<String, ?> environment) {
        throw new UnsupportedOperationException();
    }

    @Override
    public FileSystem getFileSystem(URI uri) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Path getPath(URI uri) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void copy(Path from, Path to, CopyOption... options) {
        throw new UnsupportedOperationException();
    }

    @Override
    public boolean isHidden(Path path) {
        throw new UnsupportedOperationException();
    }

    @Override
    public <V extends FileAttributeView> V getFileAttributeView(Path path, Class<V> type, LinkOption... options) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void setAttribute(Path path, String attribute, Object value, LinkOption... options) {
        throw new UnsupportedOperationException();
    }

    private final class View extends FileSystem {
        @Override
        public FileSystemProvider provider() {
            return WindowsProcess.this;
        }

        @Override
        public Path getPath(String first, String... more) {
            return wrap(memory.getPath(first, more));
        }

        @Override
        public PathMatcher getPathMatcher(String pattern) {
            PathMatcher matcher = memory.getPathMatcher(pattern);
            return path -> matcher.matches(unwrap(path));
        }

        @Override
        public String getSeparator() {
            return memory.getSeparator();
        }

        @Override
        public Set<String> supportedFileAttributeViews() {
            return memory.supportedFileAttributeViews();
        }

        @Override
        public boolean isOpen() {
            return memory.isOpen();
        }

        @Override
        public boolean isReadOnly() {
            return false;
        }

        @Override
        public void close() {
            throw new UnsupportedOperationException();
        }

        @Override
        public Iterable<Path> getRootDirectories() {
            throw new UnsupportedOperationException();
        }

        @Override
        public Iterable<FileStore> getFileStores() {
            throw new UnsupportedOperationException();
        }

        @Override
        public UserPrincipalLookupService getUserPrincipalLookupService() {
            throw new UnsupportedOperationException();
        }

        @Override
        public WatchService newWatchService() {
            throw new UnsupportedOperationException();
        }
    }
}
