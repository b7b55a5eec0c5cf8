// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import io.paxos.NodeBuilder;
import io.paxos.examples.cli.OptionRange;
import io.paxos.examples.kv.Main.OperatorException;
import io.paxos.examples.kv.store.KvStores;
import io.paxos.examples.kv.store.RocksLibrary;
import io.paxos.examples.kv.store.StoreBound;
import io.paxos.internal.storage.PathCheck;
import io.paxos.internal.store.rocksdb.RocksMemory;
import io.paxos.transport.netty.internal.guard.OpenFiles;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code server} that depend on the kind of its store. */
public final class KvStoreOptions {

    private static final long BYTES_LIMIT = 1L << 50;

    /** Where a node keeps its keys and values. */
    public enum Medium {
        MEMORY,
        DISK;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    @Option(names = "--store", paramLabel = "KIND")
    private @Nullable Medium medium;

    @Option(names = "--store-bytes-max", paramLabel = "N")
    private @Nullable Long bytesMax;

    @Option(names = "--store-cache-bytes", paramLabel = "N", defaultValue = "268435456")
    private long cacheBytes;

    @Option(names = "--snapshot-every", paramLabel = "BYTES")
    private @Nullable Long snapshotEvery;

    /** Leaves the interval unset without the option, because an explicit one turns early snapshots off. */
    NodeBuilder configureSnapshots(NodeBuilder node) {
        return snapshotEvery == null ? node : node.snapshotEveryBytes(snapshotEvery);
    }

    /** Returns the bytes of log between two snapshots or flushes. A flush is cheaper, and a replay on disk slower. */
    long snapshotEveryBytes(Path data, boolean hasGroups) {
        return snapshotEvery != null ? snapshotEvery : hasGroups || isOnDisk(data) ? 16 << 20 : 64 << 20;
    }

    /** Checks the options, and returns the limit of the store. */
    StoreBound bound(Path data) throws LastingFailure {
        OptionRange.require("--store-cache-bytes", cacheBytes, 8 << 20, BYTES_LIMIT);
        OptionRange.requireIfSet("--snapshot-every", snapshotEvery, 0, BYTES_LIMIT);
        if (bytesMax != null) {
            OptionRange.require("--store-bytes-max", bytesMax, 1, BYTES_LIMIT);
            return new StoreBound(bytesMax);
        }
        return isOnDisk(data) ? StoreBound.ofVolume(storeIn(data)) : StoreBound.ofThisHeap();
    }

    /**
     * Prepares the state machines for a data directory.
     *
     * @param groups null if the server has one log
     */
    KvStores open(Path data, GroupOptions.@Nullable Settings groups) throws OperatorException {
        if (isOnDisk(data)) {
            RocksLibrary.load(data);
            // A part of the descriptors that ClientLimit reserves.
            int openFiles = (int) Math.min(Integer.MAX_VALUE, OpenFiles.limit() / 32);
            return new KvStores(
                    groups == null
                            ? RocksMemory.ofOneStore(cacheBytes, openFiles)
                            : RocksMemory.sharedBy(groups.replicasPerHost(), cacheBytes, openFiles));
        }
        for (Path store : storesIn(data)) {
            if (Files.exists(store.resolve("current"))) {
                throw new LastingFailure("--store memory: " + store + " holds this node's state on disk."
                        + " Omit the option, or use --store disk");
            }
        }
        return KvStores.IN_MEMORY;
    }

    /** Checks the parent of {@code current}, because a node has no {@code current} while it replaces its store. */
    boolean isOnDisk(Path data) {
        return medium == null ? storesIn(data).stream().anyMatch(Files::isDirectory) : medium == Medium.DISK;
    }

    /** Returns the places of a node's store, and of the stores of a host's replicas. */
    private static List<Path> storesIn(Path data) {
        File[] replicas =
                PathCheck.locate(data).resolve(DataDirectory.GROUPS).toFile().listFiles();
        return Stream.concat(
                        Stream.of(data),
                        Stream.ofNullable(replicas).flatMap(Stream::of).map(File::toPath))
                .map(KvStoreOptions::storeIn)
                .toList();
    }

    private static Path storeIn(Path data) {
        return PathCheck.locate(data).resolve("store");
    }
}
