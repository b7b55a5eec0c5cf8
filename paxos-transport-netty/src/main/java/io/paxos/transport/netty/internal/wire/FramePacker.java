// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.wire;

import io.paxos.internal.model.Command;
import io.paxos.internal.session.SessionResult;
import io.paxos.model.SessionId;
import io.paxos.transport.netty.internal.wire.ClientMessage.ReadRequest;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;

/** Splits lists of commands, reads and results into as few frames as the receiver's frame limit allows. */
public final class FramePacker {

    private FramePacker() {}

    public static void packCommands(List<Command> all, int frameBytesMax, Consumer<ClientMessage> sink) {
        pack(all, Command::encodedLength, frameBytesMax, part -> sink.accept(new ClientMessage.Submit(part)));
    }

    public static void packReads(List<ReadRequest> all, int frameBytesMax, Consumer<ClientMessage> sink) {
        pack(
                all,
                read -> ClientFields.READ_OVERHEAD_BYTES + (long) read.query().length,
                frameBytesMax,
                part -> sink.accept(new ClientMessage.Reads(part)));
    }

    public static void packResults(
            SessionId session, List<SessionResult> all, int frameBytesMax, Consumer<ClientMessage> sink) {
        pack(
                all,
                result -> ClientFields.RESULT_OVERHEAD_BYTES + (long) result.result().length,
                frameBytesMax,
                part -> sink.accept(new ClientMessage.Results(session, part)));
    }

    /** Returns how many bytes of list elements fit into a frame. */
    public static int bodyBytesMax(int frameBytesMax) {
        return frameBytesMax - ClientCodec.HEADER_BYTES - ClientFields.LIST_HEADER_BYTES_MAX;
    }

    /** Returns the longest command payload that fits into a frame. */
    public static int commandBytesMax(int frameBytesMax) {
        return bodyBytesMax(frameBytesMax) - Command.OVERHEAD_BYTES;
    }

    /** The inverse of {@link #commandBytesMax}. */
    public static int frameBytesOfCommand(int commandBytes) {
        return commandBytes + Command.OVERHEAD_BYTES + ClientFields.LIST_HEADER_BYTES_MAX + ClientCodec.HEADER_BYTES;
    }

    /** Returns the longest query that fits into a frame. */
    public static int queryBytesMax(int frameBytesMax) {
        return bodyBytesMax(frameBytesMax) - ClientFields.READ_OVERHEAD_BYTES;
    }

    /**
     * Splits the list into parts that each fit into a frame. Callers must first remove any element that is too large
     * for a frame, because it would produce an oversized frame.
     */
    private static <T> void pack(List<T> all, ToLongFunction<T> length, int frameBytesMax, Consumer<List<T>> sink) {
        long bytesMax = bodyBytesMax(frameBytesMax);
        int from = 0;
        long bytes = 0;
        for (int i = 0; i < all.size(); i++) {
            long elementBytes = length.applyAsLong(all.get(i));
            if (i > from && bytes + elementBytes > bytesMax) {
                sink.accept(all.subList(from, i));
                from = i;
                bytes = 0;
            }
            bytes += elementBytes;
        }
        if (!all.isEmpty()) {
            sink.accept(from == 0 ? all : all.subList(from, all.size()));
        }
    }
}
