// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.relay;

import io.paxos.internal.base.FieldBuffer;
import io.paxos.internal.host.relay.RelayMessage.Answer;
import io.paxos.internal.host.relay.RelayMessage.Attach;
import io.paxos.internal.host.relay.RelayMessage.Attached;
import io.paxos.internal.host.relay.RelayMessage.Call;
import io.paxos.internal.host.relay.RelayMessage.Ended;
import io.paxos.internal.host.relay.RelayMessage.Gap;
import io.paxos.internal.host.relay.RelayMessage.Join;
import io.paxos.internal.host.relay.RelayMessage.Joined;
import io.paxos.internal.host.relay.RelayMessage.LeaderChanged;
import io.paxos.internal.host.relay.RelayMessage.Leave;
import io.paxos.internal.host.relay.RelayMessage.Refused;
import io.paxos.internal.host.relay.RelayMessage.Rejected;
import io.paxos.internal.host.relay.RelayMessage.Results;
import io.paxos.internal.host.relay.RelayMessage.Submit;
import io.paxos.internal.session.SessionResult;
import io.paxos.message.MalformedFrameException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Encodes each {@link RelayMessage} as its kind, id and fields. {@code docs/reference/wire-format.md} has the layouts.
 */
final class RelayCodec {

    /** The position of a kind in this list, from 1, is its code. Only append to it. */
    private static final List<Class<? extends RelayMessage>> KINDS = List.of(
            Join.class,
            Attach.class,
            Submit.class,
            Call.class,
            Leave.class,
            Joined.class,
            Attached.class,
            Results.class,
            Gap.class,
            Refused.class,
            Rejected.class,
            LeaderChanged.class,
            Answer.class,
            Ended.class);

    private RelayCodec() {}

    static byte[] encode(RelayMessage message) {
        FieldBuffer out = FieldBuffer.empty();
        out.putByte(KINDS.indexOf(message.getClass()) + 1).putLong(message.id());
        switch (message) {
            case Join join -> out.putInt(join.group()).putFounding(join.founding());
            case Attach attach -> out.putSession(attach.session());
            case Submit submit ->
                out.putList(submit.commands(), out::putCommand).putList(submit.requiredReleases(), out::putInt);
            case Call call -> {
                out.putInt(call.group()).putFounding(call.founding());
                out.putLong(call.timeoutMillis()).putBytes(call.request());
            }
            default -> encodeAnswer(message, out);
        }
        return out.toArray();
    }

    private static void encodeAnswer(RelayMessage message, FieldBuffer out) {
        if (message instanceof Joined joined) {
            out.putInt(joined.commandBytesMax()).putInt(joined.release());
        } else if (message instanceof Attached attached) {
            out.putSession(attached.session()).putLong(attached.nextSequence()).putLong(attached.agreedTimeMillis());
        } else if (message instanceof Results results) {
            out.putSession(results.session()).putList(results.results(), result -> encode(result, out));
        } else if (message instanceof Gap gap) {
            out.putSession(gap.session()).putLong(gap.nextSequence());
        } else if (message instanceof Refused refused) {
            out.putSession(refused.session()).putLong(refused.firstSequence()).putBoolean(refused.hasLeader());
        } else if (message instanceof Rejected rejected) {
            out.putSession(rejected.session()).putLong(rejected.sequence());
            out.putBoolean(rejected.neverForwarded()).putText(rejected.reason());
        } else if (message instanceof Answer answer) {
            out.putBytes(answer.answer());
        } else if (message instanceof Ended ended) {
            out.putText(ended.reason());
        }
    }

    private static void encode(SessionResult result, FieldBuffer out) {
        out.putLong(result.sequence()).putByte(result.status().code());
        out.putOptional(result.position(), out::putPosition).putBytes(result.result());
    }

    /** @throws MalformedFrameException if the bytes are not exactly one message */
    static RelayMessage decode(ByteBuffer bytes) {
        return FieldBuffer.read(bytes, in -> decode(in.getByte(), in.getLong(), in));
    }

    private static RelayMessage decode(int code, long id, FieldBuffer in) {
        return switch (code) {
            case 1 -> new Join(id, in.getInt(), in.getFounding());
            case 2 -> new Attach(id, in.getSession());
            case 3 -> new Submit(id, in.getList(in::getCommand), in.getList(in::getInt));
            case 4 -> new Call(id, in.getInt(), in.getFounding(), in.getLong(), in.getBytes());
            case 5 -> new Leave(id);
            case 6 -> new Joined(id, in.getInt(), in.getInt());
            case 7 -> new Attached(id, in.getSession(), in.getLong(), in.getLong());
            case 8 -> new Results(id, in.getSession(), in.getList(() -> decodeResult(in)));
            case 9 -> new Gap(id, in.getSession(), in.getLong());
            case 10 -> new Refused(id, in.getSession(), in.getLong(), in.getBoolean());
            case 11 -> new Rejected(id, in.getSession(), in.getLong(), in.getBoolean(), in.getText());
            case 12 -> new LeaderChanged(id);
            case 13 -> new Answer(id, in.getBytes());
            case 14 -> new Ended(id, in.getText());
            default -> throw new IllegalArgumentException("kind: " + code + " is unknown to this version");
        };
    }

    private static SessionResult decodeResult(FieldBuffer in) {
        return new SessionResult(
                in.getLong(),
                SessionResult.Status.ofCode((byte) in.getByte()),
                in.getOptional(in::getPosition),
                in.getBytes());
    }
}
