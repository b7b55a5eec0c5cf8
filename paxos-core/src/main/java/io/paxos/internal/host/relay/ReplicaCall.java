// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.relay;

import io.paxos.internal.base.FieldBuffer;
import io.paxos.internal.model.CommitTimes;
import io.paxos.internal.model.HoldName;
import io.paxos.internal.node.work.ReplicaReader.Page;
import io.paxos.model.Entry;
import io.paxos.model.NodeId;
import io.paxos.model.Position;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A read that a host relays to a replica, with the decoder of its answer. {@link CallServer} serves it, and
 * {@code docs/reference/wire-format.md} has the layouts.
 *
 * @param waitMillis how long the replica may wait on purpose
 * @param <T> the decoded answer
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record ReplicaCall<T>(byte[] request, long waitMillis, Function<FieldBuffer, T> reader) {

    /** The first byte of a request. The ordinals are codes, so only append to this list. */
    public enum Kind {
        QUERY,
        AWAIT_CHANGE,
        READ,
        FIRST,
        END,
        HOLD,
        RELEASE,
        EXCHANGE,
        PREPARE_BACKUP,
        SLOT_AT,
        BACKUP_CHUNK,
        KEEP_FOR_BACKUP,
        CONFIRM_RELEASE
    }

    /** The first byte of an answer. The ordinals are codes, so only append to this list. */
    public enum Status {
        DONE,
        TRIMMED,
        BAD_POSITION,
        REFUSED,
        PAUSED,
        MOVED,
        AT_TIME
    }

    /**
     * The content of a {@code ReadResult}.
     *
     * @param ageMillis negative if unknown
     */
    public record QueryAnswer(byte[] value, long slot, long ageMillis) {

        static QueryAnswer read(FieldBuffer in) {
            return new QueryAnswer(in.getBytes(), in.getLong(), in.getLong());
        }

        public void write(FieldBuffer out) {
            out.putBytes(value).putLong(slot).putLong(ageMillis);
        }
    }

    /** Gives a caller its own exceptions for the refusals of replicas. */
    public interface Refusals {

        /** The reason is the code of a {@code ReadRefusal} for {@link Status#AT_TIME}, and otherwise 0. */
        RuntimeException exceptionOf(Status status, int reason, String text);
    }

    /** The replica has trimmed the position. The reader asks the other replicas before it reports that. */
    public static final class TrimmedException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        final transient NodeId host;
        private final long firstSlot;

        TrimmedException(NodeId host, long firstSlot) {
            super(null, null, false, false);
            this.host = host;
            this.firstSlot = firstSlot;
        }

        public long firstSlot() {
            return firstSlot;
        }
    }

    public static ReplicaCall<QueryAnswer> query(CallLevel level, byte[] query) {
        return new ReplicaCall<>(level.write(begin(Kind.QUERY)).putBytes(query).toArray(), 0, QueryAnswer::read);
    }

    /** Takes a snapshot, and keeps it and the later log until the lease ends. The first argument names the backup. */
    public static ReplicaCall<Boolean> prepareBackup(long backup, Duration lease) {
        return withLease(Kind.PREPARE_BACKUP, backup, lease);
    }

    /** Renews the lease of a prepared backup. A lease of zero ends that backup. */
    public static ReplicaCall<Boolean> keepForBackup(long backup, Duration lease) {
        return withLease(Kind.KEEP_FOR_BACKUP, backup, lease);
    }

    /** The answer is the reason for a refusal, or empty. */
    public static ReplicaCall<String> confirmRelease(int release, boolean isTrial) {
        byte[] request =
                begin(Kind.CONFIRM_RELEASE).putInt(release).putBoolean(isTrial).toArray();
        return new ReplicaCall<>(request, 0, FieldBuffer::getText);
    }

    private static ReplicaCall<Boolean> withLease(Kind kind, long backup, Duration lease) {
        return new ReplicaCall<>(
                begin(kind).putLong(backup).putLong(lease.toMillis()).toArray(), 0, in -> true);
    }

    /** Reads no state, and so meets no lock. The result has the last slot up to the level's time. */
    public static ReplicaCall<QueryAnswer> slotAt(CallLevel level) {
        return new ReplicaCall<>(level.write(begin(Kind.SLOT_AT)).toArray(), 0, QueryAnswer::read);
    }

    /** Returns the next bytes of the backup that ends at the slot, and none after the last. Offset 0 begins it. */
    public static ReplicaCall<byte[]> backupChunk(long backup, long slot, long offset) {
        FieldBuffer request = begin(Kind.BACKUP_CHUNK).putLong(backup);
        return new ReplicaCall<>(request.putLong(slot).putLong(offset).toArray(), 0, FieldBuffer::getBytes);
    }

    /** Answers as soon as the answer differs from the known one, and otherwise after the wait. */
    public static ReplicaCall<QueryAnswer> awaitChange(byte[] query, byte[] knownAnswer, long waitMillis) {
        FieldBuffer request =
                begin(Kind.AWAIT_CHANGE).putLong(waitMillis).putBytes(query).putBytes(knownAnswer);
        return new ReplicaCall<>(request.toArray(), waitMillis, QueryAnswer::read);
    }

    public static ReplicaCall<Page> read(Position from, long waitMillis) {
        byte[] request = begin(Kind.READ).putPosition(from).putLong(waitMillis).toArray();
        return new ReplicaCall<>(
                request, waitMillis, in -> new Page(in.getList(() -> getEntry(in)), in.getPosition(), in.getLong()));
    }

    public static ReplicaCall<Position> first() {
        return new ReplicaCall<>(begin(Kind.FIRST).toArray(), 0, FieldBuffer::getPosition);
    }

    public static ReplicaCall<Position> end() {
        return new ReplicaCall<>(begin(Kind.END).toArray(), 0, FieldBuffer::getPosition);
    }

    public static ReplicaCall<Boolean> hold(HoldName name, Position from) {
        return new ReplicaCall<>(
                begin(Kind.HOLD).putText(name.text()).putPosition(from).toArray(), 0, in -> true);
    }

    public static ReplicaCall<Boolean> release(HoldName name) {
        return new ReplicaCall<>(begin(Kind.RELEASE).putText(name.text()).toArray(), 0, in -> true);
    }

    /** Asks for the locks, the open transactions and the outbox of the group. */
    public static <T> ReplicaCall<T> exchange(Function<FieldBuffer, T> reader) {
        return new ReplicaCall<>(begin(Kind.EXCHANGE).toArray(), 0, reader);
    }

    /** Returns the same call with another form of its answer. */
    public <R> ReplicaCall<R> map(Function<T, R> form) {
        return new ReplicaCall<>(request, waitMillis, reader.andThen(form));
    }

    /** Returns the answer, or throws the replica's refusal. */
    public T decode(RelayCall.Answered answered, Refusals refusals) {
        Supplier<T> outcome = FieldBuffer.read(ByteBuffer.wrap(answered.answer()), in -> {
            Status status = in.getConstant(Status.values());
            if (status == Status.DONE) {
                T value = reader.apply(in);
                return () -> value;
            }
            RuntimeException refusal = status == Status.TRIMMED
                    ? new TrimmedException(answered.host(), in.getPosition().slot())
                    : refusals.exceptionOf(status, status == Status.AT_TIME ? in.getByte() : 0, in.getText());
            return () -> {
                throw refusal;
            };
        });
        return outcome.get();
    }

    private static Entry getEntry(FieldBuffer in) {
        return new Entry(
                in.getPosition(),
                in.getLong(),
                in.getSession(),
                in.getBytes(),
                in.getList(in::getBytes),
                CommitTimes.toInstant(in.getLong()));
    }

    static void putPage(Page page, FieldBuffer out) {
        out.putList(
                page.entries(),
                entry -> out.putPosition(entry.position())
                        .putLong(entry.agreedTimeMillis())
                        .putSession(entry.session())
                        .putBytes(entry.command())
                        .putList(entry.events(), out::putBytes)
                        .putLong(CommitTimes.toMicros(entry.commitTime())));
        out.putPosition(page.next()).putLong(page.appliedSlot());
    }

    /** Begins a request or an answer. */
    static FieldBuffer begin(Enum<?> kindOrStatus) {
        return FieldBuffer.empty().putConstant(kindOrStatus);
    }
}
