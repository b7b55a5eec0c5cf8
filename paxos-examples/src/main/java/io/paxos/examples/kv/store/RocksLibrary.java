// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.store;

import io.paxos.examples.kv.LastingFailure;
import io.paxos.examples.kv.Main.OperatorException;
import io.paxos.internal.storage.FileStorage;
import io.paxos.internal.storage.PathCheck;
import io.paxos.internal.storage.PortableFiles;
import io.paxos.internal.store.rocksdb.RocksNative;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.OptionalInt;
import java.util.stream.Stream;
import org.rocksdb.util.Environment;

/**
 * Loads the native library of RocksDB, whose jar is optional.
 *
 * <p>By default, RocksDB unpacks the library into the temporary directory, and a killed process leaves it there. This
 * class unpacks it into the data directory, and deletes it as soon as it is loaded. The temporary directory is the
 * fallback, for a data volume that is full or mounted {@code noexec}. Windows uses only the temporary directory.
 */
public final class RocksLibrary {

    /** Must equal {@code rocksdb.version} in the POM. */
    public static final String VERSION = "11.14.0";

    private static final String SUBDIRECTORY = "native";
    private static final String NODE_LOCK = "lock";

    private static boolean loaded;

    private RocksLibrary() {}

    /** Loads the library unless it is loaded. Call this before the node locks its directory. */
    public static synchronized void load(Path dataDirectory) throws OperatorException {
        requireUsablePath(PathCheck.locate(dataDirectory).toString(), System.getProperty("sun.jnu.encoding", "UTF-8"));
        if (loaded) {
            return;
        }
        requireJar();
        try {
            loadThrough(dataDirectory);
        } catch (IOException | RuntimeException | UnsatisfiedLinkError inData) {
            try {
                RocksNative.loadThroughTemporaryDirectory();
            } catch (IOException | RuntimeException | UnsatisfiedLinkError inTemporary) {
                throw failureOf(inData, inTemporary, hasLibraryOfThisPlatform());
            }
        }
        loaded = true;
    }

    private static boolean hasLibraryOfThisPlatform() {
        try {
            return Stream.of(
                            Environment.getJniLibraryFileName("rocksdb"),
                            Environment.getFallbackJniLibraryFileName("rocksdb"))
                    .anyMatch(name -> name != null && RocksLibrary.class.getResource("/" + name) != null);
        } catch (UnsupportedOperationException unknownPlatform) {
            return false;
        }
    }

    /** Explains why neither directory could load the library. Only a failed file operation can pass by itself. */
    public static OperatorException failureOf(Throwable inData, Throwable inTemporary, boolean hasLibrary) {
        if (!hasLibrary) {
            return new LastingFailure("--store disk needs the jar of RocksDB for all platforms: download rocksdbjni-"
                    + VERSION + ".jar from Maven Central, and put it next to paxos-kv.jar. The present jar has no"
                    + " library for this platform");
        }
        String message = "--store disk cannot load RocksDB through the data directory (" + inData
                + ") or the temporary directory (" + inTemporary + "). Except on Linux with glibc, use rocksdbjni-"
                + VERSION + ".jar. Otherwise set -Djava.io.tmpdir to a directory that allows execution";
        boolean mayPass = Stream.of(inData, inTemporary)
                .anyMatch(cause -> cause instanceof IOException failed && !LastingFailure.isLasting(failed));
        return mayPass ? new OperatorException(message) : new LastingFailure(message);
    }

    /** @param encoding the encoding of file names */
    static void requireUsablePath(String path, String encoding) throws OperatorException {
        OptionalInt unusable = RocksNative.unusableCharacter(path, encoding);
        if (unusable.isPresent()) {
            throw new LastingFailure(String.format(
                    Locale.ROOT,
                    "--store disk: RocksDB cannot use the character U+%04X in the path %s. Rename the directory, or"
                            + " pass a symbolic link to it as --data",
                    unusable.getAsInt(),
                    path));
        }
    }

    private static void requireJar() throws OperatorException {
        if (RocksLibrary.class.getResource("/org/rocksdb/RocksDB.class") == null) {
            throw new LastingFailure("--store disk needs RocksDB: download rocksdbjni-" + VERSION + ".jar"
                    + " (org.rocksdb:rocksdbjni:" + VERSION + ") from Maven Central, and put it next to paxos-kv.jar."
                    + " On Linux with glibc, the smaller rocksdbjni-" + VERSION + "-linux64.jar is enough");
        }
    }

    /** The lock creates the directory as the node would, and excludes a second server. */
    private static void loadThrough(Path dataDirectory) throws IOException {
        // On Windows, a loaded library would keep the directory from being moved or deleted until the process ends.
        if (PortableFiles.isWindows(dataDirectory)) {
            RocksNative.loadThroughTemporaryDirectory();
            return;
        }
        Closeable lock = new FileStorage(dataDirectory).lock(NODE_LOCK);
        try (lock) {
            RocksNative.unpackAndLoad(
                    Files.createDirectories(PathCheck.locate(dataDirectory).resolve(SUBDIRECTORY)));
        }
    }
}
