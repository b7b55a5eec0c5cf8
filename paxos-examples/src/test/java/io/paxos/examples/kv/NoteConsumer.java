// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.paxos.consumer.ConsumerPosition;
import io.paxos.consumer.LogConsumer;
import io.paxos.consumer.PageStore;
import io.paxos.model.Entry;
import io.paxos.transport.netty.client.PaxosClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

/** A consumer that keeps its position in a file. It compiles against the last release too. */
final class NoteConsumer implements PageStore {
    private final Path file;
    private final List<String> notes = new CopyOnWriteArrayList<>();

    private NoteConsumer(Path file) {
        this.file = file;
    }

    /** Consumes the log from the stored position to its end, and returns the commands. */
    static List<String> catchUp(int port, Path file) throws Exception {
        NoteConsumer store = new NoteConsumer(file);
        try (PaxosClient client =
                        PaxosClient.builder().address("127.0.0.1", port).connect();
                LogConsumer consumer = LogConsumer.ofLog("notes", client, store)) {
            consumer.caughtUp().get(60, TimeUnit.SECONDS);
        }
        return store.notes;
    }

    @Override
    public Optional<ConsumerPosition> position(int group) throws IOException {
        return Files.exists(file) ? Optional.of(ConsumerPosition.parse(Files.readString(file))) : Optional.empty();
    }

    @Override
    public void store(int group, List<Entry> entries, Optional<ConsumerPosition> previous, ConsumerPosition next)
            throws IOException {
        if (!previous.equals(position(group))) {
            throw new IOException("the consumer expects " + previous + ", but the file holds " + position(group));
        }
        entries.forEach(entry -> notes.add(new String(entry.command(), UTF_8)));
        Files.writeString(file, next.toString());
    }
}
