// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import io.paxos.internal.snapshot.SnapshotSource;
import io.paxos.model.ClusterId;
import io.paxos.model.Entry;
import io.paxos.model.NodeId;
import io.paxos.transport.InProcessNetwork;
import java.io.DataInput;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Comparator;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

/**
 * Compares backup and restore with a plain copy that is forced to disk.
 *
 * <p>Usage: {@code paxos-examples/benchmark BackupBenchmark DIR MIB ROUNDS}. The benchmark needs three times the size
 * of the state on disk, and deletes its files.
 */
public final class BackupBenchmark {
    private static final NodeId NODE = new NodeId(1);

    private BackupBenchmark() {}

    public static void main(String[] arguments) throws Exception {
        Path home = Files.createTempDirectory(Path.of(arguments[0]), "backup-benchmark");
        int mebibytes = Integer.parseInt(arguments[1]);
        try {
            Path data = home.resolve("data");
            Path snapshot = writeSnapshot(data, mebibytes);
            Path source = home.resolve("backup");
            Backup.copy(data, source);
            Path target = home.resolve("target");
            for (int round = 0; round < Integer.parseInt(arguments[2]); round++) {
                double plain = mebibytes / seconds(target, () -> copyAndForce(snapshot, target));
                double backup = mebibytes / seconds(target, () -> Backup.copy(data, target));
                double restore =
                        mebibytes / seconds(target, () -> Backup.restore(source, target, new ClusterId("new"), NODE));
                System.out.printf(
                        Locale.ROOT,
                        "MiB/s: plain copy %.0f, backup %.0f (%.2f), restore %.0f (%.2f)%n",
                        plain,
                        backup,
                        backup / plain,
                        restore,
                        restore / plain);
            }
        } finally {
            delete(home);
        }
    }

    /** Lets a node write a snapshot, and returns its file. */
    private static Path writeSnapshot(Path data, int mebibytes) {
        try (PaxosNode node = PaxosNode.builder()
                .cluster("old")
                .node(NODE)
                .voters(NODE)
                .directory(data)
                .formatIfEmpty(true)
                .transport(new InProcessNetwork().transport(NODE))
                .stateMachine(new RandomState(mebibytes))
                .start()) {
            node.submitAndWait(new byte[1], Duration.ofMinutes(1));
            return data.resolve(SnapshotSource.fileOf(node.snapshot().join()));
        }
    }

    private record RandomState(int mebibytes) implements StateMachine {
        @Override
        public byte[] apply(Entry entry) {
            return new byte[0];
        }

        @Override
        public Snapshot snapshot() {
            return out -> {
                SplittableRandom random = new SplittableRandom(1);
                byte[] block = new byte[1 << 20];
                for (int i = 0; i < mebibytes; i++) {
                    random.nextBytes(block);
                    out.write(block);
                }
            };
        }

        @Override
        public void restore(DataInput in) {
            throw new UnsupportedOperationException("the benchmark never restarts its node");
        }
    }

    private static Path copyAndForce(Path from, Path to) throws IOException {
        try (FileChannel copy = FileChannel.open(Files.copy(from, to), StandardOpenOption.WRITE)) {
            copy.force(true);
        }
        return to;
    }

    private static double seconds(Path target, Callable<?> operation) throws Exception {
        long startNanos = System.nanoTime();
        operation.call();
        double seconds = (System.nanoTime() - startNanos) / 1e9;
        delete(target);
        return seconds;
    }

    private static void delete(Path root) throws IOException {
        try (Stream<Path> files = Files.walk(root)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
