// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.snapshot;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.internal.journal.ForwardingStorage;
import io.paxos.internal.journal.MemoryStorage;
import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.storage.DirectoryTree;
import io.paxos.internal.storage.FileTree;
import io.paxos.internal.storage.StorageFile;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Counts the file operations of a snapshot transfer. */
@Tag("exclusive")
final class TransferFileCostTest {

    private static final byte[] STATE = SnapshotSamples.bytes(30, 1 << 20);

    private long readBytes;
    private int opens;
    private int closes;

    private final class CountedFile extends ForwardingStorage.ForwardingFile {
        CountedFile(StorageFile file) {
            super(file);
            opens++;
        }

        @Override
        public int read(ByteBuffer target, long position) throws IOException {
            int count = super.read(target, position);
            readBytes += count;
            return count;
        }

        @Override
        public void close() throws IOException {
            closes++;
            super.close();
        }
    }

    private final class ReadCountingStorage extends ForwardingStorage {
        ReadCountingStorage() {
            super(new MemoryStorage());
        }

        @Override
        public StorageFile create(String name) throws IOException {
            return new CountedFile(super.create(name));
        }

        @Override
        public StorageFile open(String name) throws IOException {
            return new CountedFile(super.open(name));
        }
    }

    private DirectoryTree counted(DirectoryTree tree) {
        return (DirectoryTree) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {DirectoryTree.class}, (proxy, method, arguments) -> {
                    Object result = method.invoke(tree, arguments);
                    return result instanceof StorageFile file ? new CountedFile(file) : result;
                });
    }

    @Test
    void receiverReadsChunksBackOnlyAfterTheLastForce() throws IOException {
        SnapshotStore source = SnapshotStore.open(SnapshotSamples.source(30, STATE));
        SnapshotId id = source.kept().get(0);
        IncomingSnapshot incoming =
                SnapshotStore.open(new ReadCountingStorage()).receive(id);
        SnapshotSamples.send(incoming, SnapshotSamples.file(source, id), 100_000);
        assertEquals(SnapshotLayout.HEADER_BYTES, readBytes);
        incoming.finish();
        assertEquals(SnapshotLayout.HEADER_BYTES + id.bytes(), readBytes);
    }

    @Test
    void senderOpensEachFileOfACheckpointOncePerPiece(@TempDir Path root) throws IOException {
        Path directory = Files.createDirectory(root.resolve("checkpoint"));
        Files.write(directory.resolve("a"), STATE);
        Files.write(directory.resolve("b"), SnapshotSamples.bytes(31, STATE.length));
        var checkpoint = new CheckpointSnapshot(
                counted(new FileTree(root)), "checkpoint", SnapshotSamples.meta(30), WriteThrottle.NONE);
        opens = 0;
        closes = 0;
        ByteBuffer halves = ByteBuffer.allocate(STATE.length);
        checkpoint.readBytes(STATE.length / 2, halves.slice(0, STATE.length / 2));
        assertEquals(1, opens);
        checkpoint.readBytes(STATE.length, halves.slice(STATE.length / 2, STATE.length / 2));
        assertEquals(3, opens, "the second piece ends in the second file");
        assertEquals(3, closes);
        ByteBuffer whole = ByteBuffer.allocate(STATE.length);
        checkpoint.readBytes(STATE.length / 2, whole);
        assertArrayEquals(halves.array(), whole.array());
    }
}
