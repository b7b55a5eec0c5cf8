// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.redis;

import io.paxos.examples.kv.LongCommands;
import io.paxos.examples.kv.resp.RespLimits;
import io.paxos.examples.kv.resp.RespReply;
import io.paxos.examples.kv.store.KvCommand;
import io.paxos.examples.kv.store.KvCommand.Operation;
import io.paxos.examples.kv.store.WatchedKeys;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The transaction of one connection. Every request passes through it, on the connection's event loop.
 *
 * <pre>
 *   idle ── MULTI ──▶ open ── a rejected request ──▶ failed
 *   open ── EXEC ──▶ idle       all commands become one log entry, or one read
 *   failed ── EXEC ──▶ idle     no command runs
 *   open or failed ── DISCARD, or a rejected EXEC ──▶ idle
 * </pre>
 *
 * <p>No command reaches the store before {@code EXEC}. If a {@code WATCH} failed, the transaction does not run.
 */
public final class MultiBlock {

    /** Maximum size of the encoded commands and watched keys, in bytes. They must fit into one log entry. */
    static final int BYTES_MAX = RespLimits.DEFAULT.requestBytesMax();

    /** Estimated memory of a queued command or watched key besides its encoding, in bytes. */
    private static final int PART_OVERHEAD_BYTES = 64;

    /** Exceeds the length of every reply to {@code AUTH}. */
    private static final int LOGIN_REPLY_BYTES_MAX = 256;

    private static final String ABORTED = "EXECABORT Transaction discarded because of previous errors.";
    private static final Action OK = new Action.Answer(RespReply.status("OK"));
    private static final Action QUEUED = new Action.Answer(RespReply.status("QUEUED"));
    private static final Action NOT_ALLOWED = new Action.Reject("ERR Command not allowed inside a transaction");
    private static final Action TOO_LARGE = new Action.Reject("ERR transaction is too large: the limits are "
            + KvCommand.PARTS_MAX + " commands and watched keys, and " + BYTES_MAX + " bytes");

    private final ClientOptions client;
    private List<byte[]> commands = new ArrayList<>();
    private List<Action.Watch> watches = new ArrayList<>();

    /** The queued {@code AUTH} commands, by their index in {@link #commands}. */
    private final Map<Integer, Action.LogIn> logins = new TreeMap<>();

    /** The queued long commands, by the index of their first piece in {@link #commands}. */
    private SortedMap<Integer, LongCommands.Shape> divided = new TreeMap<>();

    private String failure = ABORTED;
    private boolean open;
    private boolean failed;
    private boolean hasWrites;

    /** The number of queued commands and watched keys. */
    private int parts;

    private int bytes;

    MultiBlock(ClientOptions client) {
        this.client = client;
    }

    /**
     * Returns the action that the connection carries out in place of the requested one.
     *
     * @param name the command's name
     */
    Action intercept(byte[] name, Action requested) {
        Action action = requested;
        if (requested instanceof Action.Control control) {
            action = onControl(control);
        } else if (requested instanceof Action.Watch watch) {
            action = open ? error("ERR WATCH inside MULTI is not allowed") : watch(watch);
        } else if (requested instanceof Action.Reject reject
                && OptionParser.keyword(name).equals("EXEC")) {
            String reason = reject.error().replaceFirst("^ERR ", "");
            action = resetAfter(error("EXECABORT Transaction discarded because of: " + reason));
        } else if (open) {
            action = queue(requested);
        } else {
            action = LongCommands.divide(requested);
        }
        if (action instanceof Action.Reject) {
            failed |= open || OptionParser.keyword(name).equals("WATCH");
        }
        return action;
    }

    /** Estimates the memory of the queued commands and watched keys, in bytes. */
    int heldBytes() {
        return bytes + PART_OVERHEAD_BYTES * parts;
    }

    /** Returns whether commands are queued instead of executed. */
    public boolean isOpen() {
        return open;
    }

    /** Returns whether no command is queued, and no key is watched. */
    public boolean isEmpty() {
        return parts == 0;
    }

    /** Makes the next {@code EXEC} discard the transaction with this error. */
    public void failWith(String error) {
        failed = true;
        failure = error;
    }

    private Action onControl(Action.Control control) {
        return switch (control) {
            case MULTI -> open ? error("ERR MULTI calls can not be nested") : begin();
            case EXEC -> open ? resetAfter(withMerge(buildExecAction())) : error("ERR EXEC without MULTI");
            case DISCARD -> open ? resetAfter(OK) : error("ERR DISCARD without MULTI");
            case UNWATCH -> open ? queue(OK) : resetAfter(OK);
        };
    }

    private Action begin() {
        open = true;
        return OK;
    }

    private Action watch(Action.Watch watch) {
        for (byte[] key : watch.command().arguments()) {
            if (!reserve(encodeUnchangedCheck(key, WatchedKeys.NO_TICKET))) {
                return TOO_LARGE;
            }
        }
        watches.add(watch);
        return watch;
    }

    private Action queue(Action action) {
        if (action instanceof Action.Submit submit) {
            return add(submit.command());
        } else if (action instanceof Action.Read read) {
            return add(read.command());
        } else if (action instanceof Action.Describe describe) {
            return add(KvCommand.of(Operation.REPLY, describe.reply().apply(client)));
        } else if (action instanceof Action.LogIn login && watches.isEmpty()) { // a conflict could not undo a login
            logins.put(commands.size(), login);
            return add(KvCommand.of(Operation.REPLY, new byte[login.bytes() + LOGIN_REPLY_BYTES_MAX]));
        } else if (action instanceof Action.Answer answer) {
            return answer.close() ? answer : add(KvCommand.of(Operation.REPLY, answer.reply()));
        }
        return action instanceof Action.Reject ? action : NOT_ALLOWED;
    }

    private Action add(KvCommand command) {
        if (!failed) {
            if (command.isLong()) {
                divided.put(commands.size(), new LongCommands.Shape(command));
            }
            for (byte[] encoded : command.isLong() ? LongCommands.piecesOf(command) : List.of(command.encode())) {
                if (!reserve(encoded)) {
                    return TOO_LARGE;
                }
                commands.add(encoded);
            }
            hasWrites |= !command.operation().isRead();
        }
        return QUEUED;
    }

    private boolean reserve(byte[] part) {
        if (parts == KvCommand.PARTS_MAX || bytes + Integer.BYTES + part.length > BYTES_MAX) {
            return false;
        }
        parts++;
        bytes += Integer.BYTES + part.length;
        return true;
    }

    private Action withMerge(Action exec) {
        SortedMap<Integer, LongCommands.Shape> shapes = divided;
        return shapes.isEmpty() ? exec : new Action.Merged(exec, reply -> LongCommands.mergeAll(shapes, reply));
    }

    private Action buildExecAction() {
        if (failed) {
            return error(failure);
        }
        logins.forEach((index, login) -> commands.set(
                index, KvCommand.of(Operation.REPLY, login.reply().get()).encode()));
        if (parts == 0) {
            return new Action.Answer(RespReply.array(List.of()));
        }
        if (watches.isEmpty()) {
            return hasWrites
                    ? new Action.Submit(new KvCommand(Operation.TRANSACTION, commands))
                    : new Action.Read(new KvCommand(Operation.READ_TRANSACTION, commands));
        }
        List<Action.Watch> conditions = watches;
        List<byte[]> queued = commands;
        return new Action.Commit(
                () -> buildWatchedTransaction(conditions, queued), bytes + ReplyReservation.bytesForParts(queued));
    }

    private static KvCommand buildWatchedTransaction(List<Action.Watch> watches, List<byte[]> commands) {
        List<byte[]> all = new ArrayList<>();
        for (Action.Watch watch : watches) {
            for (int i = 0; i < watch.tickets().length(); i++) {
                all.add(encodeUnchangedCheck(
                        watch.command().argument(i), watch.tickets().get(i)));
            }
        }
        all.addAll(commands);
        return new KvCommand(Operation.TRANSACTION, all);
    }

    private static byte[] encodeUnchangedCheck(byte[] key, long ticket) {
        return KvCommand.of(Operation.UNCHANGED, key, KvCommand.bytesOf(ticket)).encode();
    }

    /**
     * Stores the result of an applied {@code WATCH}, which is its {@linkplain WatchedKeys ticket}. Across hash slots,
     * it is an array with a ticket for each key. Returns the reply for the client. Any thread may call it.
     */
    static byte[] onWatched(Action.Watch watch, byte[] result) {
        if (result[0] == '-') {
            return result;
        }
        List<byte[]> tickets = result[0] == '*'
                ? RespReply.elementsOf(result)
                : Collections.nCopies(watch.tickets().length(), result);
        for (int i = 0; i < tickets.size(); i++) {
            watch.tickets().set(i, RespReply.numberOf(tickets.get(i)));
        }
        return RespReply.status("OK");
    }

    private Action resetAfter(Action action) {
        commands = new ArrayList<>();
        watches = new ArrayList<>();
        divided = new TreeMap<>();
        open = false;
        logins.clear();
        failure = ABORTED;
        failed = false;
        hasWrites = false;
        parts = 0;
        bytes = 0;
        return action;
    }

    /** Replies with an error. Unlike {@link Action.Reject}, this reply does not make the transaction fail. */
    private static Action error(String text) {
        return new Action.Answer(RespReply.error(text));
    }
}
