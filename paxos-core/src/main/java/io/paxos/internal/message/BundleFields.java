// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.message;

import io.paxos.message.MalformedFrameException;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** The fields of a bundle: one entry per message. An entry names its replica only if the previous one had another. */
final class BundleFields {
    static final int KIND = 150;

    /** The frame version that has added bundles. */
    static final int VERSION = 5;

    private BundleFields() {}

    static void write(List<MessageFrame> frames, FieldSink out) {
        MessageFrame previous = frames.get(0);
        for (int i = 0; i < frames.size(); i++) {
            MessageFrame frame = frames.get(i);
            if (!frame.sender().node().equals(previous.sender().node())) {
                throw new IllegalArgumentException(
                        "bundle: " + frame.sender() + " and " + previous.sender() + " are on different hosts");
            }
            MessageKind kind = MessageKind.of(frame.message());
            boolean namesReplica = !isSameReplica(previous, frame);
            out.putByte(kind.version()).putByte(kind.code()).putBoolean(namesReplica);
            if (namesReplica) {
                out.putFoundingId(frame.founding()).putInt(frame.group());
                out.putLong(frame.sender().incarnation().bits()).putLong(frame.boot());
            }
            kind.write(frame.message(), out);
            previous = frame;
        }
    }

    private static boolean isSameReplica(MessageFrame one, MessageFrame other) {
        return one.group() == other.group()
                && one.boot() == other.boot()
                && one.sender().equals(other.sender())
                && one.founding().equals(other.founding());
    }

    /** @param fromHeader gives the first message the replica that the bundle's header names */
    static List<MessageFrame> read(FieldSource in, Function<Message, MessageFrame> fromHeader) {
        MessageKind firstKind = readKind(in);
        requireWellFormed(!in.getBoolean(), "its first entry names a replica");
        MessageFrame last = fromHeader.apply(firstKind.read(in));
        List<MessageFrame> frames = new ArrayList<>();
        frames.add(last);
        do {
            last = readAfter(last, in);
            frames.add(last);
        } while (in.hasRemaining());
        return frames;
    }

    private static MessageFrame readAfter(MessageFrame previous, FieldSource in) {
        MessageKind kind = readKind(in);
        if (!in.getBoolean()) {
            return new MessageFrame(
                    previous.founding(), previous.group(), previous.sender(), previous.boot(), kind.read(in));
        }
        MessageFrame frame = new MessageFrame(
                in.getFoundingId(),
                in.getInt(),
                new MemberId(previous.sender().node(), new Incarnation(in.getLong())),
                in.getLong(),
                kind.read(in));
        requireWellFormed(!isSameReplica(previous, frame), "an entry names the previous replica again");
        return frame;
    }

    private static MessageKind readKind(FieldSource in) {
        int version = in.getByte();
        return MessageKind.require(in.getByte(), version);
    }

    private static void requireWellFormed(boolean condition, String problem) {
        if (!condition) {
            throw new MalformedFrameException("bundle: " + problem);
        }
    }
}
