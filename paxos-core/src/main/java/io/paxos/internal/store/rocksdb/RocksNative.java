// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.store.rocksdb;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.OptionalInt;
import org.rocksdb.NativeLibraryLoader;
import org.rocksdb.RocksDB;

/** Loads the native library of RocksDB. By default, a killed process would leave the unpacked library on disk. */
public final class RocksNative {

    private static boolean isLoaded;

    private RocksNative() {}

    /** Loads the library through the temporary directory, unless it is loaded. */
    public static synchronized void load() throws IOException {
        if (isLoaded) {
            return;
        }
        try {
            unpackAndLoad(Files.createTempDirectory("paxos-rocksdb-"));
        } catch (NoClassDefFoundError missing) {
            throw new IOException(
                    "RocksDB is missing; add org.rocksdb:rocksdbjni to the application, and 'requires rocksdbjni' to"
                            + " its module-info.java, if it has one",
                    missing);
        } catch (RuntimeException | UnsatisfiedLinkError failed) {
            throw new IOException(
                    "cannot load RocksDB (" + failed + "); use its jar for this platform, and set -Djava.io.tmpdir to"
                            + " a directory that allows execution",
                    failed);
        }
    }

    /** Unpacks the library into the directory, and loads it. Then deletes the library and the directory. */
    public static synchronized void unpackAndLoad(Path directory) throws IOException {
        try {
            NativeLibraryLoader.getInstance().loadLibrary(directory.toString());
            RocksDB.loadLibrary();
            isLoaded = true;
        } finally {
            // Windows cannot delete a loaded library. The next start replaces the file.
            for (File file : Objects.requireNonNullElse(directory.toFile().listFiles(), new File[0])) {
                if (file.getName().startsWith("librocksdbjni")) {
                    file.delete();
                }
            }
            directory.toFile().delete();
        }
    }

    /**
     * Returns a code point that RocksDB cannot use. It receives a path in modified UTF-8. If the system encodes the
     * path differently, RocksDB uses another directory.
     *
     * @param encoding the encoding of file names
     */
    public static OptionalInt unusableCharacter(String path, String encoding) {
        int codePointMax = encoding.equals("UTF-8") || File.separatorChar != '/' ? 0xFFFF : 0x7F;
        return path.codePoints().filter(each -> each > codePointMax).findFirst();
    }
}
