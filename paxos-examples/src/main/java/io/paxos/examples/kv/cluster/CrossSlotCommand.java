// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.cluster;

import io.paxos.examples.kv.LongCommands;
import io.paxos.examples.kv.redis.ErrorCode;
import io.paxos.examples.kv.redis.InvalidArgumentException;
import io.paxos.examples.kv.redis.Refusals.Limit;
import io.paxos.examples.kv.resp.RespReply;
import io.paxos.examples.kv.store.CorruptCommandException;
import io.paxos.examples.kv.store.KeySlots;
import io.paxos.examples.kv.store.KvCommand;
import io.paxos.examples.kv.store.KvCommand.Operation;
import io.paxos.examples.kv.store.KvStore;
import io.paxos.examples.kv.store.Preconditions;
import io.paxos.model.HashSlots;
import io.paxos.transaction.TransactionOutcome;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToIntFunction;

/**
 * Divides a command with keys of several hash slots into the commands of one transaction, and merges their results.
 *
 * <p>A command with several hash slots has one <em>piece</em> for each key, and any other is its own piece. The pieces
 * of a hash slot form one {@code TRANSACTION}, in their order. That bounds the work for large replies. The
 * {@link Preconditions} stay outside of it, so that their failure refuses all groups.
 *
 * <p>For a read, the pieces of a whole group form one {@code READ_TRANSACTION}.
 */
final class CrossSlotCommand {

    /** The limit of 1 MiB is that of {@link TransactionOutcome.CommittedResultsGone}. */
    private static final String REPLY_LIMITS =
            "above " + KvStore.REPLY_BYTES_MAX + " bytes, or above 1 MiB from one group";

    private static final byte[] OK = RespReply.status("OK");

    private final KvCommand command;

    /** Maps a key to the number of the command that takes its pieces: its hash slot or its group. */
    private final ToIntFunction<byte[]> targetOf;

    private final List<KvCommand> parts = new ArrayList<>();

    /** The commands that precede the {@link #commands} in a transaction. Each has keys of one hash slot. */
    final List<KvCommand> conditions = new ArrayList<>();

    private final Map<Integer, List<byte[]>> piecesByTarget = new LinkedHashMap<>();

    /** One command for each hash slot, or for each group of a read. */
    final List<KvCommand> commands = new ArrayList<>();

    /** @throws InvalidArgumentException if a hash slot has too many pieces */
    CrossSlotCommand(KvCommand command) throws InvalidArgumentException {
        this(command, HashSlots::of, Operation.TRANSACTION);
    }

    private CrossSlotCommand(KvCommand command, ToIntFunction<byte[]> targetOf, Operation container)
            throws InvalidArgumentException {
        this.command = command;
        this.targetOf = targetOf;
        if (command.operation() == Operation.MSETNX) {
            Map<Integer, List<byte[]>> pairs = new LinkedHashMap<>();
            piecesOf(command).forEach(pair -> listOf(pair, pairs).addAll(pair.arguments()));
            pairs.values().forEach(arguments -> conditions.add(new KvCommand(Operation.MSETNX, arguments)));
        } else {
            partsOf(command).forEach(part -> (part.operation() == Operation.UNCHANGED ? conditions : parts).add(part));
        }
        parts.stream()
                .flatMap(part -> piecesOf(part).stream())
                .forEach(piece -> listOf(piece, piecesByTarget).add(piece.encode()));
        piecesByTarget.remove(KeySlots.NONE);
        for (List<byte[]> pieces : piecesByTarget.values()) {
            if (pieces.size() > KvCommand.PARTS_MAX) {
                throw new InvalidArgumentException("ERR transaction is too large: above " + KvCommand.PARTS_MAX
                        + " keys of one " + (container.isRead() ? "group" : "hash slot"));
            }
            commands.add(new KvCommand(container, pieces));
        }
    }

    /** Divides a command that {@linkplain #onlyReads only reads} by the groups of this map. */
    static CrossSlotCommand ofRead(KvCommand command, SlotMap map) throws InvalidArgumentException {
        return new CrossSlotCommand(
                command, key -> map.rangeOf(HashSlots.of(key)).group().number(), Operation.READ_TRANSACTION);
    }

    /** Returns whether each part reads, or checks a watched key. */
    static boolean onlyReads(KvCommand command) {
        return partsOf(command).stream()
                .map(KvCommand::operation)
                .allMatch(each -> each.isRead() || each == Operation.UNCHANGED);
    }

    static boolean onlyWatches(KvCommand command) {
        return partsOf(command).stream().allMatch(part -> part.operation() == Operation.WATCH);
    }

    private List<byte[]> listOf(KvCommand piece, Map<Integer, List<byte[]>> byTarget) {
        return byTarget.computeIfAbsent(targetOf(piece), target -> new ArrayList<>());
    }

    int targetOf(KvCommand piece) {
        List<byte[]> keys = piece.keys();
        return keys.isEmpty() ? KeySlots.NONE : targetOf.applyAsInt(keys.get(0));
    }

    private static List<KvCommand> partsOf(KvCommand command) {
        try {
            return command.operation().isTransaction() ? command.parts() : List.of(command);
        } catch (CorruptCommandException e) {
            throw new IllegalStateException("this server has queued a corrupt command", e);
        }
    }

    private static List<KvCommand> piecesOf(KvCommand part) {
        List<byte[]> keys = part.keys();
        if (KeySlots.of(keys) != KeySlots.SEVERAL) {
            return List.of(part);
        }
        Operation operation = part.operation() == Operation.MGET ? Operation.GET : part.operation();
        int width = part.arguments().size() / keys.size();
        List<KvCommand> pieces = new ArrayList<>(keys.size());
        for (int first = 0; first < part.arguments().size(); first += width) {
            pieces.add(new KvCommand(operation, part.arguments().subList(first, first + width)));
        }
        return Collections.unmodifiableList(pieces);
    }

    /** Returns the reply to a read, given the answers to its {@link #commands}. */
    byte[] replyTo(List<byte[]> answers) {
        boolean isComplete = fitsReply(answers)
                && answers.stream()
                        .flatMap(answer -> RespReply.elementsOf(answer).stream())
                        .noneMatch(reply -> ErrorCode.of(reply) == ErrorCode.APPLIED);
        return isComplete ? merge(answers) : LongCommands.TOO_LARGE;
    }

    /** Returns the reply to a write. */
    byte[] replyTo(TransactionOutcome outcome) {
        if (outcome instanceof TransactionOutcome.Refused refused) {
            return replyTo(refused);
        }
        // These two replies need no results, which the large ones of other transactions may have displaced.
        if (outcome.isCommitted() && command.operation() == Operation.MSET) {
            return OK;
        }
        if (outcome.isCommitted() && command.operation() == Operation.MSETNX) {
            return RespReply.integer(1);
        }
        if (outcome instanceof TransactionOutcome.Committed committed && fitsReply(committed.results())) {
            List<byte[]> results = committed.results();
            return merge(results.subList(conditions.size(), results.size()));
        }
        String doubt = outcome instanceof TransactionOutcome.Unknown unknown
                ? unknown.detail()
                : outcome instanceof TransactionOutcome.Broken broken
                        ? "only some groups have executed it: " + broken.detail()
                        : null;
        return RespReply.error(
                doubt != null
                        ? "UNKNOWN outcome unknown, may have been applied: " + doubt
                        : "APPLIED the command took effect, but its reply is " + REPLY_LIMITS + "; do not repeat it");
    }

    private static byte[] replyTo(TransactionOutcome.Refused refused) {
        String detail = refused.detail();
        return switch (refused.reason()) {
            case CHECK ->
                switch (detail) {
                    case Preconditions.KEY_EXISTS -> RespReply.integer(0);
                    case Preconditions.KEY_CHANGED -> RespReply.nullArray();
                    default ->
                        RespReply.error("EXECABORT Transaction discarded, because " + detail
                                + ". Give all keys of such a transaction one hash tag");
                };
            case INVALID, TOO_LARGE -> RespReply.error("ERR not applied: " + detail);
            case CONFLICT, UNAVAILABLE -> RespReply.error("TRYAGAIN not applied: " + detail);
            case OVERLOADED -> Limit.IN_FLIGHT.refusal("not applied: " + detail);
            case CLOSED -> RespReply.error("CLOSING this node is closing, not applied: " + detail);
        };
    }

    private static boolean fitsReply(List<byte[]> results) {
        return results.stream().mapToLong(result -> result.length).sum() <= KvStore.REPLY_BYTES_MAX;
    }

    private byte[] merge(List<byte[]> results) {
        Iterator<byte[]> arrays = results.iterator();
        Map<Integer, Iterator<byte[]>> repliesByTarget = new HashMap<>();
        for (int target : piecesByTarget.keySet()) {
            repliesByTarget.put(target, RespReply.elementsOf(arrays.next()).iterator());
        }
        List<byte[]> replies = new ArrayList<>(parts.size());
        for (KvCommand part : parts) {
            List<byte[]> ofPieces = new ArrayList<>();
            for (KvCommand piece : piecesOf(part)) {
                Iterator<byte[]> ofTarget = repliesByTarget.get(targetOf(piece));
                ofPieces.add(ofTarget == null ? piece.argument(0) : ofTarget.next()); // only a REPLY has no keys
            }
            replies.add(ofPieces.size() == 1 ? ofPieces.get(0) : merge(part.operation(), ofPieces));
        }
        return command.operation().isTransaction() ? RespReply.array(replies) : replies.get(0);
    }

    private static byte[] merge(Operation operation, List<byte[]> ofPieces) {
        return switch (operation) {
            case MSET -> OK;
            case MGET, WATCH -> RespReply.array(ofPieces);
            case DEL, EXISTS ->
                RespReply.integer(
                        ofPieces.stream().mapToLong(RespReply::numberOf).sum());
            default -> throw new IllegalStateException(operation + " cannot be divided");
        };
    }
}
