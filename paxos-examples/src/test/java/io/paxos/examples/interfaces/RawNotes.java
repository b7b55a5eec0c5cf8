// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.interfaces;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.paxos.Snapshot;
import io.paxos.StateMachine;
import io.paxos.internal.store.CapturableMap;
import io.paxos.model.Entry;
import io.paxos.typed.Codec;
import java.io.DataInput;
import java.io.IOException;
import java.util.Arrays;

/** The raw path: keeps each command under its first bytes, in the tree that tables use. */
class RawNotes implements StateMachine {
    final CapturableMap notes = new CapturableMap();

    static byte[] commandOf(Note note) {
        return (note.key() + note.text()).getBytes(US_ASCII);
    }

    static byte[] queryOf(Note note) {
        return note.key().getBytes(US_ASCII);
    }

    @Override
    public byte[] apply(Entry entry) {
        notes.put(Arrays.copyOf(entry.command(), NoteSource.KEY_BYTES), entry.command());
        return Codec.LONG.encode((long) notes.size());
    }

    @Override
    public byte[] query(byte[] key) {
        byte[] note = notes.get(key);
        return note == null ? new byte[0] : note.clone();
    }

    @Override
    public Snapshot snapshot() {
        CapturableMap.Contents contents = notes.capture();
        return out -> {
            out.writeInt(contents.size());
            contents.forEach((key, value) -> {
                out.writeInt(key.length);
                out.write(key);
                out.writeInt(value.length);
                out.write(value);
            });
        };
    }

    @Override
    public void restore(DataInput in) throws IOException {
        notes.clear();
        notes.restore(in.readInt(), new CapturableMap.Source() {
            @Override
            public byte[] nextKey() throws IOException {
                byte[] bytes = new byte[in.readInt()];
                in.readFully(bytes);
                return bytes;
            }

            @Override
            public byte[] nextValue() throws IOException {
                return nextKey();
            }
        });
    }
}
