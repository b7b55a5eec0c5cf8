// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import io.paxos.examples.kv.node.OnceCommand;
import io.paxos.examples.kv.redis.Action;
import io.paxos.examples.kv.redis.NodeRequests;
import io.paxos.examples.kv.resp.RespReply;
import io.paxos.examples.kv.store.KvCommand;
import io.paxos.examples.kv.store.KvCommand.Operation;
import io.paxos.examples.kv.store.KvStore;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Divides a command with more than {@link KvCommand#ARGUMENTS_MAX} arguments into <em>pieces</em>, and merges their
 * replies. The pieces run in one transaction, so the command stays atomic, and older members can apply it.
 */
public final class LongCommands {
    public static final byte[] TOO_LARGE =
            RespReply.error("ERR reply is too large: above " + KvStore.REPLY_BYTES_MAX + " bytes, ask for fewer keys");

    /** What the merge must know of a command. It does not keep the arguments in memory. */
    public record Shape(Operation operation, int arguments) {
        public Shape(KvCommand command) {
            this(command.operation(), command.arguments().size());
        }

        int pieces() {
            return (arguments - 1) / KvCommand.ARGUMENTS_MAX + 1;
        }
    }

    private LongCommands() {}

    /** Returns the action unchanged, unless it submits or reads a long command. */
    public static Action divide(Action action) {
        KvCommand command = NodeRequests.commandOf(action);
        if (command == null || !command.isLong() || action instanceof Action.Watch) {
            return action;
        }
        KvCommand divided = transactionOf(command);
        Action inner;
        if (action instanceof Action.Once once) {
            OnceCommand whole = once.command();
            inner = new Action.Once(new OnceCommand(whole.user(), whole.client(), whole.sequence(), divided));
        } else {
            inner = action instanceof Action.Read ? new Action.Read(divided) : new Action.Submit(divided);
        }
        Shape shape = new Shape(command);
        return new Action.Merged(inner, reply -> merge(shape, reply));
    }

    public static KvCommand transactionOf(KvCommand command) {
        return new KvCommand(
                command.operation().isRead() ? Operation.READ_TRANSACTION : Operation.TRANSACTION, piecesOf(command));
    }

    /** Returns the encoded pieces. */
    public static List<byte[]> piecesOf(KvCommand command) {
        List<byte[]> arguments = command.arguments();
        List<byte[]> pieces = new ArrayList<>();
        for (int first = 0; first < arguments.size(); first += KvCommand.ARGUMENTS_MAX) {
            int end = Math.min(arguments.size(), first + KvCommand.ARGUMENTS_MAX);
            pieces.add(new KvCommand(command.operation(), arguments.subList(first, end)).encode());
        }
        return pieces;
    }

    /** Merges the reply to {@link #transactionOf}. A {@code WATCH} gets a ticket for each key. */
    public static byte[] merge(Shape shape, byte[] reply) {
        return hasElements(reply) ? merge(shape, RespReply.elementsOf(reply)) : reply;
    }

    /**
     * Merges the replies of the long commands in the reply to {@code EXEC}.
     *
     * @param shapes by the index of each command's first piece
     */
    public static byte[] mergeAll(SortedMap<Integer, Shape> shapes, byte[] reply) {
        if (!hasElements(reply)) {
            return reply;
        }
        List<byte[]> replies = RespReply.elementsOf(reply);
        for (Map.Entry<Integer, Shape> each :
                new TreeMap<>(shapes).descendingMap().entrySet()) {
            List<byte[]> ofPieces = replies.subList(
                    each.getKey(), each.getKey() + each.getValue().pieces());
            byte[] merged = merge(each.getValue(), ofPieces);
            ofPieces.clear();
            ofPieces.add(merged);
        }
        return RespReply.array(replies);
    }

    /** An error and an aborted transaction have none. */
    private static boolean hasElements(byte[] reply) {
        return reply[0] == '*' && reply[1] != '-';
    }

    private static byte[] merge(Shape shape, List<byte[]> ofPieces) {
        for (byte[] reply : ofPieces) {
            if (reply[0] == '-') {
                return shape.operation == Operation.MGET ? TOO_LARGE : reply;
            }
        }
        if (shape.operation == Operation.MSET) {
            return ofPieces.get(0);
        }
        if (shape.operation == Operation.DEL || shape.operation == Operation.EXISTS) {
            return RespReply.integer(
                    ofPieces.stream().mapToLong(RespReply::numberOf).sum());
        }
        List<byte[]> elements = new ArrayList<>(shape.arguments);
        for (byte[] reply : ofPieces) {
            int keys = Math.min(KvCommand.ARGUMENTS_MAX, shape.arguments - elements.size());
            elements.addAll(reply[0] == '*' ? RespReply.elementsOf(reply) : Collections.nCopies(keys, reply));
        }
        return RespReply.array(elements);
    }
}
