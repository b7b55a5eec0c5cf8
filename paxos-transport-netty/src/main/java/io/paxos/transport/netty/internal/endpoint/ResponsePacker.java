// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.endpoint;

import io.paxos.ReadRefusal;
import io.paxos.internal.session.SessionResult;
import io.paxos.model.SessionId;
import io.paxos.transport.netty.internal.wire.ClientFields;
import io.paxos.transport.netty.internal.wire.ClientMessage;
import io.paxos.transport.netty.internal.wire.ClientMessage.ReadAnswer;
import io.paxos.transport.netty.internal.wire.FramePacker;
import io.paxos.transport.netty.internal.wire.OutgoingFrames;
import java.util.ArrayList;
import java.util.List;

/**
 * Packs the answers for one client into as few frames as possible. If a command's result exceeds the client's frame
 * limit, the client gets {@link SessionResult.Status#RESULT_GONE} instead. For an oversized answer to a read, it gets
 * {@code TOO_LARGE}.
 */
final class ResponsePacker {
    private static final byte[] NOTHING = {};

    private final OutgoingFrames frames;
    private final int frameBytesMax;
    private final int bodyBytesMax;
    private int group;
    private long agreedTimeMillis;
    private List<ReadAnswer> reads = new ArrayList<>();
    private long readBytes;

    ResponsePacker(OutgoingFrames frames, int frameBytesMax, long agreedTimeMillis) {
        this.frames = frames;
        this.frameBytesMax = frameBytesMax;
        this.bodyBytesMax = FramePacker.bodyBytesMax(frameBytesMax);
        this.agreedTimeMillis = agreedTimeMillis;
    }

    /** Assigns the following answers to a group. */
    void select(int nextGroup, long groupTimeMillis) {
        if (nextGroup != group) {
            finish();
            group = nextGroup;
        }
        agreedTimeMillis = groupTimeMillis;
    }

    void message(ClientMessage message) {
        frames.add(group, message);
    }

    void results(SessionId session, List<SessionResult> results) {
        List<SessionResult> fitting = new ArrayList<>(results.size());
        for (SessionResult result : results) {
            fitting.add(replaceIfTooLarge(result));
        }
        FramePacker.packResults(session, fitting, frameBytesMax, this::message);
    }

    private SessionResult replaceIfTooLarge(SessionResult result) {
        return ClientFields.RESULT_OVERHEAD_BYTES + (long) result.result().length <= bodyBytesMax
                ? result
                : withoutBytes(result);
    }

    /** Returns the report that the command took effect, and that its result is unavailable. */
    static SessionResult withoutBytes(SessionResult result) {
        return new SessionResult(result.sequence(), SessionResult.Status.RESULT_GONE, result.position(), NOTHING);
    }

    /** Adds the stored results of the session, followed by {@link ClientMessage.Attached}. */
    void attached(SessionId session, long nextSequence, List<SessionResult> cached) {
        results(session, cached);
        message(new ClientMessage.Attached(session, nextSequence, agreedTimeMillis));
    }

    void read(ReadAnswer answer) {
        ReadAnswer fitting = replaceIfTooLarge(answer);
        long length = ClientFields.ANSWER_OVERHEAD_BYTES + (long) fitting.bytes().length;
        if (readBytes + length > bodyBytesMax) {
            finish();
        }
        reads.add(fitting);
        readBytes += length;
    }

    boolean fits(ReadAnswer answer) {
        return ClientFields.ANSWER_OVERHEAD_BYTES + (long) answer.bytes().length <= bodyBytesMax;
    }

    private ReadAnswer replaceIfTooLarge(ReadAnswer answer) {
        if (fits(answer)) {
            return answer;
        }
        String text = "the answer has " + answer.bytes().length + " bytes, and a frame holds " + bodyBytesMax
                + "; raise the client's frameBytesMax";
        return EndpointReads.refusal(answer.id(), ReadRefusal.TOO_LARGE, text);
    }

    /** Packs the collected answers to reads into a frame. */
    void finish() {
        if (!reads.isEmpty()) {
            message(new ClientMessage.Answers(reads));
            reads = new ArrayList<>();
            readBytes = 0;
        }
    }
}
