// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.remote;

import io.paxos.internal.tables.state.RowKeys;
import io.paxos.internal.tables.state.UpdateBatchCodec;
import io.paxos.internal.tables.state.UpdateRecord;
import io.paxos.internal.tables.state.UpdateRecord.Write;
import io.paxos.internal.tables.state.UpdateVerdict;
import io.paxos.model.Entry;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Committed writes, in the order of the log. An empty answer instead means that the member has lost some of them.
 *
 * @param next continues after these writes, on the same member
 */
public record ChangesAnswer(long next, List<RowChange> changes) {
    /** A write, with the slot of its update. */
    public record RowChange(long slot, Write write) {
        /** Returns the writes of a command that has had this result, if they concern rows. */
        public static List<RowChange> allOf(Entry entry, byte[] result) {
            List<RowChange> changes = new ArrayList<>();
            List<UpdateVerdict> verdicts = UpdateVerdict.decode(result);
            List<UpdateRecord> updates = verdicts.isEmpty()
                    ? List.of()
                    : UpdateBatchCodec.decode(entry.command()).updates();
            for (int i = 0; i < verdicts.size(); i++) {
                if (verdicts.get(i).kind() == UpdateVerdict.Kind.COMMITTED) {
                    updates.get(i).writes().stream()
                            .filter(write -> RowKeys.isRow(write.key()))
                            .forEach(write ->
                                    changes.add(new RowChange(entry.position().slot(), write)));
                }
            }
            return changes;
        }

        public boolean hasKeyPrefix(byte[] prefix) {
            byte[] key = write.key();
            return key.length >= prefix.length && Arrays.equals(key, 0, prefix.length, prefix, 0, prefix.length);
        }

        /** Estimates its heap. */
        public long bytes() {
            byte[] value = write.value();
            return 100L + write.key().length + (value == null ? 0 : value.length);
        }
    }

    public byte[] encode() {
        return QueryFields.encode(out -> {
            out.writeLong(next);
            out.writeInt(changes.size());
            for (RowChange change : changes) {
                out.writeLong(change.slot);
                QueryFields.writeKey(out, change.write.key());
                QueryFields.writeValue(out, change.write.value());
            }
        });
    }

    /** Decodes an answer, or throws an {@link IllegalArgumentException}. */
    public static ChangesAnswer decode(byte[] answer) {
        return QueryFields.decode(
                answer,
                in -> new ChangesAnswer(
                        in.getLong(), QueryFields.readList(in, answer.length, ChangesAnswer::readChange)));
    }

    private static RowChange readChange(ByteBuffer in) {
        return new RowChange(in.getLong(), new Write(QueryFields.readKey(in), QueryFields.readValueOrAbsence(in)));
    }
}
