// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.interfaces;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.paxos.ReplicatedLog;
import io.paxos.internal.store.CapturableMap;
import io.paxos.model.Entry;
import java.util.concurrent.CompletableFuture;
import tools.jackson.databind.json.JsonMapper;

/** The floor of the interfaces with JSON: the raw path, and plain Jackson for each command and result. */
final class JacksonNotes extends RawNotes {
    /** The result of a command. */
    record Receipt(int length) {
        static Receipt of(Note note) {
            return new Receipt(note.text().length());
        }
    }

    private static final JsonMapper JSON = new JsonMapper();

    private final Storage storage;

    /** Does the work of an interface on its state. */
    interface Storage {
        void store(CapturableMap tree, Note note, byte[] json);
    }

    JacksonNotes(Storage storage) {
        this.storage = storage;
    }

    static JacksonNotes withoutState() {
        return new JacksonNotes((_, _, _) -> {});
    }

    static JacksonNotes byKey() {
        return new JacksonNotes((tree, note, json) -> tree.put(RawNotes.queryOf(note), json));
    }

    /** Decodes the key's state, and encodes the next one. */
    static JacksonNotes withStatePerKey() {
        return new JacksonNotes((tree, note, _) -> {
            byte[] replaced = tree.put(RawNotes.queryOf(note), JSON.writeValueAsBytes(note));
            if (replaced != null) {
                JSON.readValue(replaced, Note.class);
            }
        });
    }

    static JacksonNotes byKeyAndAuthor() {
        return new JacksonNotes((tree, note, json) -> {
            byte[] replaced = tree.put(RawNotes.queryOf(note), json);
            if (replaced != null) {
                tree.remove(indexKeyOf(JSON.readValue(replaced, Note.class)));
            }
            tree.put(indexKeyOf(note), new byte[0]);
        });
    }

    private static byte[] indexKeyOf(Note note) {
        return (note.author() + note.key()).getBytes(US_ASCII);
    }

    static CompletableFuture<Receipt> submit(ReplicatedLog log, Note note) {
        return log.submit(JSON.writeValueAsBytes(note)).thenApply(result -> JSON.readValue(result, Receipt.class));
    }

    @Override
    public byte[] apply(Entry entry) {
        Note note = JSON.readValue(entry.command(), Note.class);
        storage.store(notes, note, entry.command());
        return JSON.writeValueAsBytes(Receipt.of(note));
    }
}
