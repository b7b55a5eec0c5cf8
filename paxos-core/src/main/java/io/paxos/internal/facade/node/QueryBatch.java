// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.node;

import io.paxos.KeyMovedException;
import io.paxos.ReadRefusal;
import io.paxos.internal.facade.ReadReceiver;
import io.paxos.internal.node.apply.ReadFailure;
import io.paxos.internal.node.apply.ReadTask;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Executes several queries of a remote client as one read, and passes the answers to its receiver. */
final class QueryBatch implements ReadTask.Reader {

    /** When the answers reach this total size, the remaining queries are refused. */
    static final long ANSWER_BYTES_MAX = 16L << 20;

    private static final String ANSWERS_TOO_LARGE = "earlier answers of the same batch reached " + ANSWER_BYTES_MAX
            + " bytes; this query did not run, so send it again";

    private final MachineKeys machine;
    private final List<byte[]> queries;
    private final ReadReceiver receiver;
    private final OutcomeMapper outcomeMapper;

    /** For each query: its answer as {@code byte[]}, its exception, or null if it did not run. */
    private final @Nullable Object[] answers;

    QueryBatch(MachineKeys machine, List<byte[]> queries, ReadReceiver receiver, OutcomeMapper outcomeMapper) {
        this.machine = machine;
        this.queries = queries;
        this.receiver = receiver;
        this.outcomeMapper = outcomeMapper;
        this.answers = new Object[queries.size()];
    }

    @Override
    public void read() {
        long bytes = 0;
        for (int i = 0; i < answers.length; i++) {
            answers[i] = null;
            if (bytes >= ANSWER_BYTES_MAX) {
                continue;
            }
            try {
                // Pass a copy, because the state machine owns its argument and the read may run again.
                byte[] answer = machine.query(queries.get(i).clone());
                bytes += answer.length;
                answers[i] = answer;
            } catch (Exception thrown) {
                answers[i] = thrown;
            }
        }
    }

    @Override
    public int weight() {
        return answers.length;
    }

    @Override
    public long queryBytes() {
        long bytes = 0;
        for (byte[] query : queries) {
            bytes += query.length;
        }
        return bytes;
    }

    @Override
    public void answered(long slot, long ageMillis) {
        for (int i = 0; i < answers.length; i++) {
            switch (answers[i]) {
                case byte[] result -> receiver.answered(i, result, slot, ageMillis);
                case KeyMovedException moved -> {
                    ReadRefusal refusal = moved.isTransient() ? ReadRefusal.KEY_PAUSED : ReadRefusal.KEY_MOVED;
                    receiver.refused(i, refusal, String.valueOf(moved.getMessage()));
                }
                case null -> receiver.refused(i, ReadRefusal.OVERLOADED, ANSWERS_TOO_LARGE);
                default -> receiver.refused(i, ReadRefusal.THREW, String.valueOf(answers[i]));
            }
        }
    }

    @Override
    public void failed(ReadFailure failure) {
        ReadRefusal refusal = LocalRead.refusalOf(failure);
        String detail = outcomeMapper.detailOf(failure);
        for (int i = 0; i < answers.length; i++) {
            receiver.refused(i, refusal, detail);
        }
    }
}
