// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.node;

import io.paxos.ReadLevel;
import io.paxos.examples.kv.redis.KvLog;
import io.paxos.examples.kv.redis.OptionParser;
import io.paxos.examples.kv.resp.RespReply;
import io.paxos.examples.kv.store.KvCommand;
import io.paxos.examples.kv.store.KvCommand.Operation;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Runs one {@code FLUSHALL}: it scans each log's keys, and deletes them page by page. Only {@code DEL} enters the log,
 * so members of every release apply it, and no entry stalls the other commands. It is therefore not atomic. It deletes
 * every key that exists during its whole run. Runs on the connection's event loop.
 */
public final class KeyEraser {

    /** A {@code DEL} ends when its keys reach this size, in bytes. */
    private static final int COMMAND_BYTES_MAX = 64 << 10;

    private static final byte[] ALL = {'*'};

    private final Iterator<KvLog> logs;
    private final boolean hasSplit;
    private final Executor eventLoop;
    private final CompletableFuture<byte[]> result = new CompletableFuture<>();
    private final ArrayDeque<byte[]> keys = new ArrayDeque<>();
    private long cursor;
    private boolean hasSubmitted;

    private KeyEraser(List<KvLog> logs, boolean hasSplit, Executor eventLoop) {
        this.hasSplit = hasSplit;
        this.logs = logs.iterator();
        this.eventLoop = eventLoop;
    }

    /**
     * Ends with {@link LogErrors#KEY_MOVED} if a split interrupts it. Some keys may be deleted by then.
     *
     * @param hasSplit whether a group may refuse a plain {@code DEL} for the keys of several hash slots
     */
    public static CompletableFuture<byte[]> erase(List<KvLog> logs, boolean hasSplit, Executor eventLoop) {
        KeyEraser eraser = new KeyEraser(logs, hasSplit, eventLoop);
        eraser.beginNextLog();
        return eraser.result;
    }

    private void beginNextLog() {
        if (logs.hasNext()) {
            scan(logs.next());
        } else {
            result.complete(RespReply.status("OK"));
        }
    }

    private void scan(KvLog log) {
        KvCommand page = KvCommand.of(
                Operation.SCAN, KvCommand.bytesOf(cursor), KvCommand.bytesOf(KvCommand.ARGUMENTS_MAX), ALL);
        await(log.read(page, ReadLevel.LINEARIZABLE, Supplier::get), log);
    }

    private void await(CompletableFuture<byte[]> request, KvLog log) {
        var _ = request.exceptionally(LogErrors::replyToWrite)
                .thenAcceptAsync(reply -> onReply(reply, log), eventLoop)
                .whenComplete((done, failure) -> {
                    if (failure != null) {
                        result.completeExceptionally(failure);
                    }
                });
    }

    private void onReply(byte[] reply, KvLog log) {
        if (reply[0] == '-') {
            result.complete(hasSubmitted && !LogErrors.isKeyMoved(reply) ? someKeysRemain(reply) : reply);
            return;
        }
        if (reply[0] == '*' && reply[4] == '$') { // a group's deletion returns an array too, without a cursor
            parsePage(reply);
        }
        if (!keys.isEmpty()) {
            hasSubmitted = true;
            await(log.submit(nextDeletion()), log);
        } else if (cursor != 0) {
            scan(log);
        } else {
            beginNextLog();
        }
    }

    public static byte[] someKeysRemain(byte[] error) {
        return RespReply.error("UNKNOWN some keys may remain, after: "
                + OptionParser.text(error).substring(1).strip());
    }

    /** The first bulk string of a page is its cursor, and the others are its keys. */
    private void parsePage(byte[] reply) {
        List<byte[]> page = RespReply.elementsOf(reply);
        cursor = Long.parseLong(OptionParser.text(RespReply.contentOf(page.get(0))));
        RespReply.elementsOf(page.get(1)).forEach(key -> keys.add(RespReply.contentOf(key)));
    }

    private KvCommand nextDeletion() {
        List<byte[]> batch = new ArrayList<>();
        int bytes = 0;
        while (!keys.isEmpty() && batch.size() < KvCommand.ARGUMENTS_MAX && bytes < COMMAND_BYTES_MAX) {
            bytes += keys.element().length;
            batch.add(keys.remove());
        }
        return hasSplit ? KvCommand.eraseInGroup(batch) : new KvCommand(Operation.DEL, batch);
    }
}
