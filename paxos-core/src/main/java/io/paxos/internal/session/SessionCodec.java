// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.session;

import static io.paxos.internal.base.Checks.checkIo;

import io.paxos.internal.model.Command;
import io.paxos.internal.session.SessionResult.Status;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the session table for snapshots ({@code docs/reference/snapshot-format.md}). The <em>level</em> is the
 * version of the format. Level 1 begins with the number of sessions and holds no results. Later levels begin with the
 * negated level, so the sign of the first number distinguishes them from level 1.
 */
final class SessionCodec {

    private static final int LEVEL = 2;

    /** The level of a table in which a command was refused for its keys. Other sections use the numbers between. */
    private static final int REFUSALS_LEVEL = 5;

    /** The level of a table in which a command was declined. */
    private static final int DECLINED_LEVEL = 6;

    /** The level of a table in which a session has deferred commands. */
    private static final int DEFERRED_LEVEL = 11;

    private static final int CLOSED = 1;

    private SessionCodec() {}

    /** Decodes the parameters of a command that opens a client session. Returns null if the command is malformed. */
    static @Nullable SessionOpening openingOf(Command command) {
        try {
            return command.boot() == 1 && command.sequence() == 1 ? SessionOpening.decode(command.payload()) : null;
        } catch (IllegalArgumentException malformed) {
            return null;
        }
    }

    /** Returns the log position of a cached result. Every cached result has one. */
    static Position positionOf(SessionResult cached) {
        Position position = cached.position();
        if (position == null) {
            throw new IllegalStateException("a result without a position was kept: " + cached);
        }
        return position;
    }

    static void write(List<Session> sessions, DataOutput out) throws IOException {
        int level = sessions.stream().mapToInt(SessionCodec::levelOf).max().orElse(LEVEL);
        out.writeInt(-level);
        out.writeInt(sessions.size());
        for (Session session : sessions) {
            out.writeLong(session.id.owner());
            out.writeLong(session.id.tag());
            out.writeLong(session.boot);
            out.writeLong(session.last);
            out.writeLong(session.previousBoot);
            out.writeLong(session.previousBootLastSequence);
            if (session.id.owner() == 0) {
                out.writeByte(session.closed ? CLOSED : 0);
                out.writeLong(session.activeMillis);
                out.write(session.opening.encode());
            }
            out.writeInt(session.results.size());
            for (SessionResult result : session.results) {
                writeResult(result, out);
            }
            if (level >= REFUSALS_LEVEL) {
                out.writeLong(session.previousBootRefusedSequence);
                out.writeLong(session.refusedSequence());
                if (session.refusal != null) {
                    writeResult(session.refusal, out);
                }
            }
            if (level >= DECLINED_LEVEL) {
                out.writeLong(session.declined == null ? 0 : session.declined.sequence());
                if (session.declined != null) {
                    writeResult(session.declined, out);
                }
            }
            if (level == DEFERRED_LEVEL) {
                out.writeByte(session.deferred.size());
                for (long sequence : session.deferred) {
                    out.writeLong(sequence);
                }
            }
        }
    }

    private static int levelOf(Session session) {
        if (session.declined != null) {
            return session.deferred.isEmpty() ? DECLINED_LEVEL : DEFERRED_LEVEL;
        }
        return session.refusal != null || session.previousBootRefusedSequence > 0 ? REFUSALS_LEVEL : LEVEL;
    }

    private static void writeResult(SessionResult result, DataOutput out) throws IOException {
        Position position = positionOf(result);
        out.writeByte(result.status().code());
        out.writeLong(position.slot());
        out.writeInt(position.index());
        out.writeInt(result.result().length);
        out.write(result.result());
    }

    /** @param sink receives each session, and returns false for a duplicate */
    static void read(DataInput in, Predicate<Session> sink) throws IOException {
        int countOrNegatedLevel = in.readInt();
        long level = countOrNegatedLevel < 0 ? -(long) countOrNegatedLevel : 1;
        if (level > LEVEL && level != REFUSALS_LEVEL && level != DECLINED_LEVEL && level != DEFERRED_LEVEL) {
            throw new IOException("session table: level " + level + " is unknown to this version");
        }
        int count = level == 1 ? countOrNegatedLevel : in.readInt();
        checkIo(count >= 0, "session table: " + count + " sessions");
        for (int i = 0; i < count; i++) {
            Session session = new Session(new SessionId(in.readLong(), in.readLong()));
            session.boot = in.readLong();
            session.last = in.readLong();
            if (level > 1) {
                readLevel2Fields(session, in);
            }
            if (level >= REFUSALS_LEVEL) {
                session.previousBootRefusedSequence = in.readLong();
                long refusedSequence = in.readLong();
                session.refusal = refusedSequence == 0 ? null : readResult(refusedSequence, in);
            }
            long declinedSequence = level >= DECLINED_LEVEL ? in.readLong() : 0;
            session.declined = declinedSequence == 0 ? null : readResult(declinedSequence, in);
            for (int left = level == DEFERRED_LEVEL ? in.readUnsignedByte() : 0; left > 0; left--) {
                session.deferred.add(in.readLong());
            }
            boolean valid = session.boot >= 1 && session.last >= 1 && !session.id.isNone();
            if (!valid || session.deferred.size() > SessionTable.DEFERRED_MAX || !sink.test(session)) {
                throw new IOException("session table: entry " + i + " of " + count + ", session " + session.id
                        + " at boot " + session.boot + " with sequence " + session.last + " is invalid");
            }
        }
    }

    private static void readLevel2Fields(Session session, DataInput in) throws IOException {
        session.previousBoot = in.readLong();
        session.previousBootLastSequence = in.readLong();
        if (session.id.owner() == 0) {
            session.closed = in.readByte() == CLOSED;
            session.activeMillis = in.readLong();
            byte[] opening = new byte[SessionOpening.BYTES];
            in.readFully(opening);
            session.opening = SessionOpening.decode(opening);
        }
        int resultCount = in.readInt();
        if (resultCount < 0 || resultCount > SessionTable.SESSION_RESULTS_MAX || resultCount > session.last) {
            throw new IOException("session table: " + resultCount + " results of session " + session.id
                    + ", whose last sequence is " + session.last);
        }
        for (int i = 0; i < resultCount; i++) {
            session.results.addLast(readResult(session.last - resultCount + 1 + i, in));
            session.resultBytes += SessionTable.RESULT_OVERHEAD_BYTES
                    + (long) session.results.getLast().result().length;
            if (session.resultBytes > SessionTable.SESSION_RESULT_BYTES_MAX) {
                throw new IOException("session table: results of session " + session.id + " are too large");
            }
        }
    }

    private static SessionResult readResult(long sequence, DataInput in) throws IOException {
        try {
            Status status = Status.ofCode(in.readByte());
            Position position = new Position(in.readLong(), in.readInt());
            int length = in.readInt();
            if (length < 0 || length > SessionTable.SESSION_RESULT_BYTES_MAX) {
                throw new IOException("session table: a result of " + length + " bytes");
            }
            byte[] result = new byte[length];
            in.readFully(result);
            return new SessionResult(sequence, status, position, result);
        } catch (IllegalArgumentException malformed) {
            throw new IOException("session table: " + malformed.getMessage(), malformed);
        }
    }
}
