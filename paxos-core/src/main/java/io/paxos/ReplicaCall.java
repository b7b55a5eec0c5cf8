// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static io.paxos.ApiAccess.api;

import io.paxos.message.buffer.FieldBuffer;
import io.paxos.model.CommitTimes;
import io.paxos.model.Entry;
import io.paxos.model.HoldName;
import io.paxos.model.NodeId;
import io.paxos.model.Position;
import io.paxos.model.range.AllowedRange;
import io.paxos.relay.RelayCall;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A read that a host relays to a replica, with the decoder of its answer. {@link NodeRelayTarget} serves it, and
 * {@code docs/wire-format.md} has the layouts.
 *
 * @param waitMillis how long the replica may wait on purpose
 * @param <T> the decoded answer
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record ReplicaCall<T>(byte[] request, long waitMillis, Function<FieldBuffer, T> reader) {

    /** The first byte of a request. The ordinals are codes, so only append to this list. */
    enum Kind {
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
        KEEP_FOR_BACKUP
    }

    /** The first byte of an answer. The ordinals are codes, so only append to this list. */
    enum Status {
        DONE,
        TRIMMED,
        BAD_POSITION,
        REFUSED,
        PAUSED,
        MOVED,
        AT_TIME
    }

    /** The replica has trimmed the position. The reader asks the other replicas before it reports that. */
    static final class TrimmedException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        final transient NodeId host;
        final long firstSlot;

        TrimmedException(NodeId host, long firstSlot) {
            super(null, null, false, false);
            this.host = host;
            this.firstSlot = firstSlot;
        }
    }

    /** The codes of the read levels, by their place in this list. */
    private static final List<ReadLevel.Kind> LEVELS =
            List.of(ReadLevel.Kind.LINEARIZABLE, ReadLevel.Kind.LEASED, ReadLevel.Kind.AT_LEAST, ReadLevel.Kind.LOCAL);

    private static final long UNKNOWN_AGE = -1;

    // ---- the caller ----

    static ReplicaCall<ReadResult<byte[]>> query(ReadLevel level, byte[] query) {
        return new ReplicaCall<>(begin(Kind.QUERY, level).putBytes(query).toArray(), 0, ReplicaCall::getResult);
    }

    private static FieldBuffer begin(Kind kind, ReadLevel level) {
        FieldBuffer request = begin(kind).putByte(LEVELS.indexOf(level.kind()));
        request.putLong(level.slot()).putLong(level.ageMillisMax());
        return request.putLong(level.timeMicros()).putBoolean(level.pausesLocks());
    }

    /** Takes a snapshot, and keeps it and the later log until the lease ends. The first argument names the backup. */
    static ReplicaCall<Boolean> prepareBackup(long backup, Duration lease) {
        return withLease(Kind.PREPARE_BACKUP, backup, lease);
    }

    /** Renews the lease of a prepared backup. A lease of zero ends that backup. */
    static ReplicaCall<Boolean> keepForBackup(long backup, Duration lease) {
        return withLease(Kind.KEEP_FOR_BACKUP, backup, lease);
    }

    private static ReplicaCall<Boolean> withLease(Kind kind, long backup, Duration lease) {
        return new ReplicaCall<>(
                begin(kind).putLong(backup).putLong(lease.toMillis()).toArray(), 0, in -> true);
    }

    /** Reads no state, and so meets no lock. The result has the last slot up to the level's time. */
    static ReplicaCall<ReadResult<byte[]>> slotAt(ReadLevel level) {
        return new ReplicaCall<>(begin(Kind.SLOT_AT, level).toArray(), 0, ReplicaCall::getResult);
    }

    /** Returns the next bytes of the backup that ends at the slot, and none after the last. Offset 0 begins it. */
    static ReplicaCall<byte[]> backupChunk(long backup, long slot, long offset) {
        FieldBuffer request = begin(Kind.BACKUP_CHUNK).putLong(backup);
        return new ReplicaCall<>(request.putLong(slot).putLong(offset).toArray(), 0, FieldBuffer::getBytes);
    }

    /** Answers as soon as the answer differs from the known one, and otherwise after the wait. */
    static ReplicaCall<ReadResult<byte[]>> awaitChange(byte[] query, byte[] knownAnswer, long waitMillis) {
        FieldBuffer request =
                begin(Kind.AWAIT_CHANGE).putLong(waitMillis).putBytes(query).putBytes(knownAnswer);
        return new ReplicaCall<>(request.toArray(), waitMillis, ReplicaCall::getResult);
    }

    static ReplicaCall<LogPage> read(Position from, long waitMillis) {
        byte[] request = begin(Kind.READ).putPosition(from).putLong(waitMillis).toArray();
        return new ReplicaCall<>(
                request, waitMillis, in -> new LogPage(in.getList(() -> getEntry(in)), in.getPosition(), in.getLong()));
    }

    static ReplicaCall<Position> first() {
        return new ReplicaCall<>(begin(Kind.FIRST).toArray(), 0, FieldBuffer::getPosition);
    }

    static ReplicaCall<Position> end() {
        return new ReplicaCall<>(begin(Kind.END).toArray(), 0, FieldBuffer::getPosition);
    }

    static ReplicaCall<Boolean> hold(HoldName name, Position from) {
        return new ReplicaCall<>(
                begin(Kind.HOLD).putText(name.text()).putPosition(from).toArray(), 0, in -> true);
    }

    static ReplicaCall<Boolean> release(HoldName name) {
        return new ReplicaCall<>(begin(Kind.RELEASE).putText(name.text()).toArray(), 0, in -> true);
    }

    static ReplicaCall<ExchangeReport> exchange(int group) {
        return new ReplicaCall<>(begin(Kind.EXCHANGE).toArray(), 0, in -> ExchangeReport.read(group, in));
    }

    /** Returns the answer, or throws the replica's refusal. */
    T decode(RelayCall.Answered answered) {
        Supplier<T> outcome = FieldBuffer.read(ByteBuffer.wrap(answered.answer()), in -> {
            Status status = ofCode(List.of(Status.values()), in.getByte());
            if (status == Status.DONE) {
                T value = reader.apply(in);
                return () -> value;
            }
            RuntimeException refusal =
                    switch (status) {
                        case TRIMMED ->
                            new TrimmedException(
                                    answered.host(), in.getPosition().slot());
                        case BAD_POSITION -> new IllegalArgumentException(in.getText());
                        case PAUSED, MOVED -> new KeyMovedException(in.getText(), status == Status.PAUSED);
                        case AT_TIME -> new ReadAtTimeException(in.getConstant(ReadRefusal.values()), in.getText());
                        case REFUSED, DONE -> api().readRefused(in.getText());
                    };
            return () -> {
                throw refusal;
            };
        });
        return outcome.get();
    }

    private static ReadResult<byte[]> getResult(FieldBuffer in) {
        byte[] value = in.getBytes();
        long slot = in.getLong();
        long ageMillis = in.getLong();
        return new ReadResult<>(
                value, slot, ageMillis < 0 ? Optional.empty() : Optional.of(Duration.ofMillis(ageMillis)));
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

    // ---- the server ----

    static Kind getKind(FieldBuffer in) {
        return ofCode(List.of(Kind.values()), in.getByte());
    }

    static ReadLevel getLevel(FieldBuffer in) {
        return new ReadLevel(ofCode(LEVELS, in.getByte()), in.getLong(), in.getLong(), in.getLong(), in.getBoolean());
    }

    static void putResult(ReadResult<byte[]> result, FieldBuffer out) {
        out.putBytes(result.value()).putLong(result.slot());
        out.putLong(result.age().map(Duration::toMillis).orElse(UNKNOWN_AGE));
    }

    static void putPage(LogPage page, FieldBuffer out) {
        out.putList(page.entries(), entry -> out.putPosition(entry.position())
                .putLong(entry.agreedTimeMillis())
                .putSession(entry.session())
                .putBytes(entry.command())
                .putList(entry.events(), out::putBytes)
                .putLong(CommitTimes.toMicros(entry.commitTime())));
        out.putPosition(page.next()).putLong(page.appliedSlot());
    }

    /** Begins a request or an answer. */
    @SuppressWarnings("EnumOrdinal") // The ordinals are the codes.
    static FieldBuffer begin(Enum<?> kindOrStatus) {
        return FieldBuffer.empty().putByte(kindOrStatus.ordinal());
    }

    private static <E> E ofCode(List<E> values, int code) {
        return values.get((int) AllowedRange.require("code", code, 0, values.size() - 1));
    }
}
