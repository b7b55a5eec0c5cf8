// SPDX-License-Identifier: Apache-2.0
package io.paxos.snapshot;

import io.paxos.model.SnapshotId;
import io.paxos.storage.FileStorage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Measures snapshot throughput. The arguments are a directory on the disk to measure, which need not exist, and the
 * state size in MiB.
 *
 * <p>Prints MB/s for writing with forces, for {@code finish} with its read-back, for a full check, and for receiving
 * from a sibling directory. Deletes the files at the end.
 */
final class SnapshotBenchmark {

    private SnapshotBenchmark() {}

    public static void main(String[] arguments) throws IOException {
        Path directory = Path.of(arguments[0]);
        int mebibytes = Integer.parseInt(arguments[1]);
        Path one = Files.createDirectories(directory.resolve("one"));
        Path two = Files.createDirectories(directory.resolve("two"));
        byte[] some = SnapshotSamples.bytes(3, 1 << 20);
        for (int round = 1; round <= 3; round++) {
            SnapshotStore store = SnapshotStore.open(new FileStorage(one));
            long start = System.nanoTime();
            SnapshotWriter writer = store.create(SnapshotSamples.meta(round), new byte[100]);
            for (int i = 0; i < mebibytes; i++) {
                writer.state().write(some);
            }
            long written = System.nanoTime();
            SnapshotId id = writer.finish();
            long finished = System.nanoTime();
            store.newest();
            long checked = System.nanoTime();
            IncomingSnapshot incoming = SnapshotStore.open(new FileStorage(two)).receive(id);
            while (incoming.offset() < id.bytes()) {
                incoming.write(
                        incoming.offset(),
                        ByteBuffer.wrap(SnapshotPieces.read(store, id, incoming.offset(), 256 << 10)));
            }
            incoming.finish();
            long received = System.nanoTime();
            System.out.printf(
                    "write %.0f, finish %.0f, write and finish %.0f, check %.0f, receive and finish %.0f MB/s%n",
                    rate(id, written - start),
                    rate(id, finished - written),
                    rate(id, finished - start),
                    rate(id, checked - finished),
                    rate(id, received - checked));
        }
        for (Path each : new Path[] {one, two}) {
            FileStorage storage = new FileStorage(each);
            for (String name : storage.list()) {
                storage.delete(name);
            }
        }
    }

    private static double rate(SnapshotId id, long nanos) {
        return id.bytes() * 1e3 / nanos;
    }
}
