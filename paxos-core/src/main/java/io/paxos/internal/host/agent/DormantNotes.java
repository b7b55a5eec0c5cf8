// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.agent;

import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.internal.base.AllowedRange;
import io.paxos.internal.base.FieldBuffer;
import io.paxos.internal.message.Claim;
import io.paxos.internal.message.Message;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.node.driver.read.LogAccount;
import io.paxos.internal.storage.Storage;
import io.paxos.model.Incarnation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The file with the times and sizes of replicas that are dormant, or were. Unlike a row of the {@link DormantTable}, a
 * note stays true when its replica starts, because it names one prefix of one directory. So an old file does no harm.
 * The layout is in {@code docs/reference/placement-format.md}.
 */
public record DormantNotes(List<Note> notes) {
    static final DormantNotes EMPTY = new DormantNotes(List.of());
    public static final String FILE = "dormant-notes";

    private static final long MAGIC = 0x5041584f53444e4fL; // "PAXOSDNO"
    private static final int VERSION = 1;

    /**
     * The time and the size of one replica.
     *
     * @param ageMillis for how long the prefix had been chosen when the file was written, at least
     */
    public record Note(int group, Incarnation incarnation, long knownChosen, long ageMillis, LogAccount log) {
        public Note {
            AllowedRange.require("group", group, 1, Integer.MAX_VALUE);
            var _ = new Message.PrefixAge(knownChosen, ageMillis); // A peer must be able to receive it.
        }

        Claim claim() {
            return new Claim(Claim.State.IDLE, incarnation, Ballot.NONE, knownChosen);
        }

        private void writeTo(FieldBuffer out) {
            out.putInt(group).putLong(incarnation.bits()).putLong(knownChosen).putLong(ageMillis);
            out.putLong(log.retainedBytes()).putLong(log.surplusBytes()).putLong(log.sharedBoundBytes());
        }

        private static Note readFrom(FieldBuffer in) {
            return new Note(
                    in.getInt(),
                    new Incarnation(in.getLong()),
                    in.getLong(),
                    in.getLong(),
                    new LogAccount(in.getLong(), in.getLong(), in.getLong()));
        }
    }

    static DormantNotes read(Storage root) throws IOException {
        return root.status(FILE) == null ? EMPTY : CheckedFiles.read(root, FILE, DormantNotes::decode);
    }

    /** Decodes the bytes before the checksum. */
    static DormantNotes decode(ByteBuffer bytes) {
        return FieldBuffer.read(bytes, in -> {
            checkArgument(in.getLong() == MAGIC && in.getInt() == VERSION, "its format is unknown to this version");
            return new DormantNotes(in.getList(() -> Note.readFrom(in)));
        });
    }

    byte[] encode() {
        FieldBuffer out = FieldBuffer.empty().putLong(MAGIC).putInt(VERSION);
        return out.putList(notes, note -> note.writeTo(out)).toArray();
    }

    /** Replaces the file. It is durable once the caller has forced the directory. Without a note, there is no file. */
    void write(Storage root) throws IOException {
        CheckedFiles.replace(root, FILE, notes.isEmpty() ? null : encode());
    }
}
