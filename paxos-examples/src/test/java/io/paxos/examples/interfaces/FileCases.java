// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.interfaces;

import io.paxos.Backup;
import io.paxos.examples.interfaces.PairedRounds.Load;
import io.paxos.model.ClusterId;
import io.paxos.model.NodeId;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.springframework.util.FileSystemUtils;

/** Compares the work on a whole state with plain file operations on the same bytes. Each round has one operation. */
record FileCases(Workbench bench) {
    private static final int BUFFER_BYTES = 1 << 16;

    private interface Operation {
        void run() throws Exception;
    }

    void files() throws Exception {
        var state = new RawNotes();
        bench.notes.all().forEach(note -> state.notes.put(RawNotes.queryOf(note), RawNotes.commandOf(note)));
        Path plain = bench.newPath();
        Path backup = bench.newPath();
        Path target = bench.newPath();
        Load copy = _ -> onceInto(target, () -> force(Files.copy(plain, target)));
        try (var cluster = bench.start(RawNotes::new)) {
            bench.fill(Workbench.rawWrite(cluster.leader()));
            Load snapshot = _ -> {
                // A node takes no second snapshot of the same slot.
                Workbench.rawWrite(cluster.follower()).apply(bench.notes.next()).join();
                return once(() -> cluster.follower().snapshot().join());
            };
            bench.rounds.compare("a snapshot", snapshot, _ -> onceInto(plain, () -> save(state, plain)));
            bench.rounds.compare(
                    "a backup", _ -> onceInto(backup, () -> cluster.follower().backup(backup)), copy);
            bench.rounds.compare(
                    "a restore",
                    _ -> onceInto(target, () -> Backup.restore(backup, target, new ClusterId("new"), new NodeId(1))),
                    copy);
            bench.rounds.compare("a restart", _ -> once(cluster.closeFollower()::run), _ -> once(() -> load(plain)));
        }
    }

    private static double once(Operation operation) throws Exception {
        long begunNanos = System.nanoTime();
        operation.run();
        return 1e9 / (System.nanoTime() - begunNanos);
    }

    private static double onceInto(Path target, Operation operation) throws Exception {
        FileSystemUtils.deleteRecursively(target);
        return once(operation);
    }

    private static void save(RawNotes state, Path file) throws IOException {
        try (var out = new DataOutputStream(new BufferedOutputStream(Files.newOutputStream(file), BUFFER_BYTES))) {
            state.snapshot().writeTo(out);
        }
        force(file);
    }

    private static void load(Path file) throws IOException {
        try (var in = new DataInputStream(new BufferedInputStream(Files.newInputStream(file), BUFFER_BYTES))) {
            new RawNotes().restore(in);
        }
    }

    private static void force(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.force(true);
        }
    }
}
