// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.failure;

import io.paxos.internal.message.Skip;
import io.paxos.internal.model.Batch;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.CorruptValueException;
import io.paxos.internal.model.Value;
import io.paxos.message.MalformedFrameException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * What a backup or a restored snapshot records about a failed call in its log. A note is a further {@code SKIP} command
 * at the end of the call's batch. It moves no position, and every release ignores it when it applies the batch.
 */
public record SkipNote(Kind kind, Skip skip) {
    /** The code replaces the command's own slot, and is negative so that it never equals one. */
    public enum Kind {
        /** The call is skipped, although the log may lack the decision. */
        SKIPPED(-1),
        /** The source has failed at the call. An earlier process of the source may have applied it. */
        FAILED(-2),
        /** The source has failed at the call, and has never applied it. */
        NEVER_APPLIED(-3),
        /** Processes of the source have ended or hung in the call. A restored node would meet the same end. */
        ENDED(-4);

        private final long code;

        Kind(long code) {
            this.code = code;
        }
    }

    /** Returns the batch with these notes. They must fit into the batch. */
    public static Value addTo(Value value, List<SkipNote> notes) {
        Batch batch = Batch.decode(value);
        List<Command> commands = new ArrayList<>(batch.commands());
        notes.forEach(note -> commands.add(SkipCodec.commandFor(note.kind.code, note.skip)));
        return new Batch(
                        batch.group(),
                        batch.agreedTimeMillis(),
                        batch.featureLevel(),
                        commands,
                        batch.timestampMicros())
                .encode();
    }

    /** Returns the notes of an entry of an old log. A mark, a gap and a malformed entry have none. */
    public static List<SkipNote> in(Value value) {
        try {
            List<SkipNote> notes = new ArrayList<>(0);
            for (Command command : Batch.decode(value).commands()) {
                if (command.kind() == Command.Kind.SKIP) {
                    addNoteOf(command, notes);
                }
            }
            return Collections.unmodifiableList(notes);
        } catch (CorruptValueException | MalformedFrameException malformed) {
            return List.of();
        }
    }

    private static void addNoteOf(Command command, List<SkipNote> notes) {
        for (Kind kind : Kind.values()) {
            Skip skip = SkipCodec.decidedBy(command, kind.code);
            if (skip != null) {
                notes.add(new SkipNote(kind, skip));
            }
        }
    }
}
