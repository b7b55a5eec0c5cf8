package lock;

import io.paxos.Snapshot;
import io.paxos.model.Entry;
import io.paxos.typed.Codec;
import io.paxos.typed.Codecs;
import io.paxos.typed.TypedStateMachine;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state of the lock service. Locks are not reentrant.
 *
 * <p>Leases use agreed time ({@link Entry#agreedTimeMillis}), a clock that is stored in the log and is therefore equal
 * on all nodes. When it passes the end of a lease, the next request can acquire the lock. Agreed time is not a time of
 * day, so answers contain only durations. It advances only with commands, so a query of an idle service can show an
 * expired lease.
 */
public final class LockTable extends TypedStateMachine<LockCommand, LockAnswer, LockCommand, LockAnswer> {

    /** The maximum number of unexpired locks. */
    static final int LOCKS_MAX = 100_000;

    static final Codecs<LockCommand, LockAnswer, LockCommand, LockAnswer> CODECS = Codecs.of(
            Codec.of(LockCommand::encode, LockCommand::decode), Codec.of(LockAnswer::encode, LockAnswer::decode));

    private static final byte SNAPSHOT_VERSION = 1;

    private record Held(String owner, FencingToken token, long endMillis) {}

    private final TreeMap<String, Held> locks = new TreeMap<>();
    private long nowMillis;

    /** Creates a table in which every lock is free. */
    public LockTable() {
        super(CODECS);
    }

    /** The first release let malformed commands into the log. No release applies them. */
    @Override
    protected LockAnswer skipUndecodable(Entry entry, IllegalArgumentException cause) {
        nowMillis = entry.agreedTimeMillis();
        return LockAnswer.withoutHolder(LockAnswer.Kind.NO_COMMAND);
    }

    /** Works on bytes, because the answer to a watch has more of them than a {@link LockAnswer}. */
    @Override
    public byte[] query(byte[] query) {
        LockAnswer answer;
        try {
            LockCommand command = LockCommand.decode(query);
            if (command.isWatch()) {
                return watchedState(command.name());
            }
            answer = describeLock(command.name());
        } catch (IllegalArgumentException malformed) {
            answer = LockAnswer.withoutHolder(LockAnswer.Kind.NO_COMMAND);
        }
        return answer.encode();
    }

    /**
     * Answers a watch, which notifies its client whenever these bytes change. The answer omits the remaining lease,
     * which changes with every command. The lease's end time is appended only so that a renewal changes the bytes.
     * Clients do not decode that time.
     */
    private byte[] watchedState(String name) {
        Held held = unexpiredLock(name);
        if (held == null) {
            return LockAnswer.withoutHolder(LockAnswer.Kind.NOT_HELD).encode();
        }
        byte[] answer = new LockAnswer(LockAnswer.Kind.HELD, held.owner, held.token, 0).encode();
        return ByteBuffer.allocate(answer.length + Long.BYTES)
                .put(answer)
                .putLong(held.endMillis)
                .array();
    }

    @Override
    protected LockAnswer execute(LockCommand command, Entry entry) {
        nowMillis = entry.agreedTimeMillis();
        FencingToken newToken =
                new FencingToken(entry.position().slot(), entry.position().index());
        return switch (command.kind()) {
            case ACQUIRE -> acquire(command, newToken);
            case RENEW -> renew(command);
            case RELEASE -> release(command);
            case LOOK -> describeLock(command.name());
        };
    }

    private LockAnswer acquire(LockCommand command, FencingToken newToken) {
        Held held = unexpiredLock(command.name());
        if (held != null) {
            return answer(LockAnswer.Kind.HELD, held);
        }
        if (locks.size() >= LOCKS_MAX && !locks.containsKey(command.name())) {
            locks.values().removeIf(each -> each.endMillis < nowMillis);
            if (locks.size() >= LOCKS_MAX) {
                return LockAnswer.withoutHolder(LockAnswer.Kind.FULL);
            }
        }
        return grant(command, new Held(command.owner(), newToken, nowMillis + command.leaseMillis()));
    }

    private LockAnswer renew(LockCommand command) {
        Held held = unexpiredLock(command.name());
        if (held == null || !held.token.equals(command.token())) {
            return LockAnswer.withoutHolder(LockAnswer.Kind.NOT_HELD);
        }
        return grant(command, new Held(held.owner, held.token, nowMillis + command.leaseMillis()));
    }

    private LockAnswer grant(LockCommand command, Held held) {
        locks.put(command.name(), held);
        return answer(LockAnswer.Kind.GRANTED, held);
    }

    private LockAnswer release(LockCommand command) {
        Held held = unexpiredLock(command.name());
        if (held == null || !held.token.equals(command.token())) {
            return LockAnswer.withoutHolder(LockAnswer.Kind.NOT_HELD);
        }
        locks.remove(command.name());
        return LockAnswer.withoutHolder(LockAnswer.Kind.GRANTED);
    }

    private LockAnswer describeLock(String name) {
        Held held = unexpiredLock(name);
        return held == null ? LockAnswer.withoutHolder(LockAnswer.Kind.NOT_HELD) : answer(LockAnswer.Kind.HELD, held);
    }

    private LockAnswer answer(LockAnswer.Kind kind, Held held) {
        return new LockAnswer(kind, held.owner, held.token, held.endMillis - nowMillis);
    }

    private @Nullable Held unexpiredLock(String name) {
        Held held = locks.get(name);
        return held == null || held.endMillis < nowMillis ? null : held;
    }

    @Override
    public Snapshot snapshot() {
        TreeMap<String, Held> copy = new TreeMap<>(locks);
        long now = nowMillis;
        return out -> write(copy, now, out);
    }

    private static void write(Map<String, Held> locks, long nowMillis, DataOutput out) throws IOException {
        out.writeByte(SNAPSHOT_VERSION);
        out.writeLong(nowMillis);
        out.writeInt(locks.size());
        for (Map.Entry<String, Held> each : locks.entrySet()) {
            out.writeUTF(each.getKey());
            out.writeUTF(each.getValue().owner);
            out.writeLong(each.getValue().token.slot());
            out.writeInt(each.getValue().token.index());
            out.writeLong(each.getValue().endMillis);
        }
    }

    @Override
    public void restore(DataInput in) throws IOException {
        byte version = in.readByte();
        if (version != SNAPSHOT_VERSION) {
            throw new IOException("snapshot version " + version + " is unknown; expected " + SNAPSHOT_VERSION);
        }
        locks.clear();
        nowMillis = in.readLong();
        int count = in.readInt();
        for (int i = 0; i < count; i++) {
            locks.put(
                    in.readUTF(), new Held(in.readUTF(), new FencingToken(in.readLong(), in.readInt()), in.readLong()));
        }
    }
}
