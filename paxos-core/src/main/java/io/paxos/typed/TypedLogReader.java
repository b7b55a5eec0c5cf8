// SPDX-License-Identifier: Apache-2.0
package io.paxos.typed;

import io.paxos.HoldResult;
import io.paxos.LogPage;
import io.paxos.LogReader;
import io.paxos.internal.base.jvm.Futures;
import io.paxos.model.Entry;
import io.paxos.model.FoundingId;
import io.paxos.model.Position;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * A {@link LogReader} that decodes the commands. Each method has the contract of its counterpart there. Get it from
 * {@link TypedLog#reader}. Thread-safe.
 *
 * <p>The reader never skips an entry that it cannot decode. A page ends before such an entry. A read that starts at it
 * fails with an {@link UndecodableEntryException}.
 *
 * @param <C> commands
 */
public final class TypedLogReader<C> {
    private final Codecs<C, ?, ?, ?> codecs;
    private final LogReader reader;

    TypedLogReader(Codecs<C, ?, ?, ?> codecs, LogReader reader) {
        this.codecs = codecs;
        this.reader = reader;
    }

    /** See {@link LogReader#logId}. */
    public CompletableFuture<FoundingId> logId() {
        return reader.logId();
    }

    /** See {@link LogReader#requireLog}. */
    public CompletableFuture<Void> requireLog(FoundingId expected) {
        return reader.requireLog(expected);
    }

    /** See {@link LogReader#read}. */
    public CompletableFuture<TypedLogPage<C>> read(Position from, Duration wait) {
        CompletableFuture<LogPage> page = reader.read(from, wait);
        CompletableFuture<TypedLogPage<C>> decoded = Futures.map(page, this::decodePage);
        var _ = decoded.whenComplete((result, thrown) -> page.cancel(false)); // ends an abandoned read
        return decoded;
    }

    /** See {@link LogReader#readAndWait}. */
    public TypedLogPage<C> readAndWait(Position from, Duration wait) throws InterruptedException {
        return decodePage(reader.readAndWait(from, wait));
    }

    /** See {@link LogReader#first}. */
    public CompletableFuture<Position> first() {
        return reader.first();
    }

    /** See {@link LogReader#end}. */
    public CompletableFuture<Position> end() {
        return reader.end();
    }

    /** See {@link LogReader#hold}. */
    public CompletableFuture<HoldResult> hold(String name, Position from) {
        return reader.hold(name, from);
    }

    /** See {@link LogReader#release}. */
    public CompletableFuture<HoldResult> release(String name) {
        return reader.release(name);
    }

    private TypedLogPage<C> decodePage(LogPage page) {
        List<TypedEntry<C>> entries = new ArrayList<>(page.entries().size());
        for (Entry entry : page.entries()) {
            try {
                entries.add(codecs.decode(entry));
            } catch (UndecodableEntryException undecodable) {
                if (entries.isEmpty()) {
                    throw undecodable;
                }
                return new TypedLogPage<>(entries, entry.position(), page.appliedSlot());
            }
        }
        return new TypedLogPage<>(entries, page.next(), page.appliedSlot());
    }
}
