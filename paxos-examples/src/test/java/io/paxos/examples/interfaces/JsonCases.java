// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.interfaces;

import io.paxos.PaxosNode;
import io.paxos.Snapshot;
import io.paxos.StateMachine;
import io.paxos.examples.interfaces.JacksonNotes.Receipt;
import io.paxos.examples.interfaces.PairedRounds.Load;
import io.paxos.model.Entry;
import io.paxos.tables.Index;
import io.paxos.tables.QueueWorkers;
import io.paxos.tables.Table;
import io.paxos.tables.TableMachine;
import io.paxos.tables.Tables;
import io.paxos.tables.WorkQueue;
import io.paxos.typed.Codec;
import io.paxos.typed.Codecs;
import io.paxos.typed.Transition;
import io.paxos.typed.TypedStateMachine;
import io.paxos.typed.ValueMachine;
import java.io.DataInput;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;

/** Compares the typed state machines and tables with {@link JacksonNotes}. All calls begin on the leader. */
record JsonCases(Workbench bench) {
    private static final Codecs<Note, Receipt, Note, Receipt> CODECS =
            Codecs.of(Codec.json(Note.class), Codec.json(Receipt.class));

    private static final Table<String, Note> NOTES = Table.of("notes", String.class, Note.class);
    private static final Table<String, Note> INDEXED = Table.of("indexed", String.class, Note.class);
    private static final Index<String, Note> BY_AUTHOR = INDEXED.index("author");
    private static final WorkQueue<Note> QUEUE = WorkQueue.of("queue", Note.class);
    private static final int WORKERS_PER_NODE = 4;

    private static final class TypedNotes extends TypedStateMachine<Note, Receipt, Note, Receipt> {
        TypedNotes() {
            super(CODECS);
        }

        @Override
        protected Receipt execute(Note note, Entry entry) {
            return Receipt.of(note);
        }

        @Override
        public Snapshot snapshot() {
            return _ -> {};
        }

        @Override
        public void restore(DataInput in) {}
    }

    void typed() throws Exception {
        compare("typed commands with JSON", TypedNotes::new, JacksonNotes::withoutState);
    }

    void value() throws Exception {
        compare(
                "ValueMachine",
                () -> ValueMachine.of(
                        CODECS, 0L, Codec.LONG, (count, note) -> new Transition<>(count + 1, Receipt.of(note))),
                JacksonNotes::withoutState);
    }

    void perKey() throws Exception {
        compare(
                "perKey",
                () -> ValueMachine.of(
                                CODECS,
                                new Note("", "", ""),
                                CODECS.commands(),
                                (_, note) -> new Transition<>(note, Receipt.of(note)))
                        .perKey(Note::key, Note::key),
                JacksonNotes::withStatePerKey);
    }

    private void compare(String name, Supplier<StateMachine> subject, Supplier<JacksonNotes> floor) throws Exception {
        try (var cluster = bench.start(subject)) {
            compare(name, CODECS.on(cluster.leader())::submit, floor);
        }
    }

    private void compare(String name, Function<Note, CompletableFuture<?>> write, Supplier<JacksonNotes> floor)
            throws Exception {
        try (var plain = bench.start(floor)) {
            PaxosNode leader = plain.leader();
            bench.rounds.compare(name, bench.writes(write), bench.writes(note -> JacksonNotes.submit(leader, note)));
        }
    }

    void tables() throws Exception {
        try (var cluster = bench.start(TableMachine::new)) {
            compare("tables", put(cluster.machineOfLeader().tables(), NOTES), JacksonNotes::byKey);
        }
    }

    void index() throws Exception {
        try (var cluster = bench.start(TableMachine::new)) {
            Tables tables = cluster.machineOfLeader().tables();
            tables.awaitIndex(BY_AUTHOR);
            compare("tables with an index", put(tables, INDEXED), JacksonNotes::byKeyAndAuthor);
        }
    }

    private static Function<Note, CompletableFuture<?>> put(Tables tables, Table<String, Note> table) {
        return note -> tables.updateAsync(rows -> Receipt.of(rows.put(table, note.key(), note)));
    }

    /** A call ends when a worker has got its item. The floor has two commands, which store and finish the item. */
    void queue() throws Exception {
        try (var cluster = bench.start(TableMachine::new);
                var plain = bench.start(JacksonNotes::byKey)) {
            Map<String, CompletableFuture<Void>> waiting = new ConcurrentHashMap<>();
            List<QueueWorkers> workers = cluster.machines().stream()
                    .map(machine -> machine.tables().work(QUEUE, WORKERS_PER_NODE, item -> {
                        CompletableFuture<Void> handled =
                                waiting.remove(item.value().key());
                        if (handled != null) { // A worker can get an item twice.
                            handled.complete(null);
                        }
                    }))
                    .toList();
            Tables tables = cluster.machineOfLeader().tables();
            var items = new AtomicLong();
            Load subject = bench.calls(note -> {
                var item = new Note(Long.toString(items.incrementAndGet()), note.author(), note.text());
                var handled = new CompletableFuture<Void>();
                waiting.put(item.key(), handled);
                return tables.updateAsync(rows -> rows.enqueue(QUEUE, item)).thenCompose(_ -> handled);
            });
            PaxosNode leader = plain.leader();
            Load floor = bench.calls(note -> JacksonNotes.submit(leader, note)
                    .thenCompose(_ -> JacksonNotes.submit(leader, new Note(note.key(), "", ""))));
            bench.rounds.compare("a queue", subject, floor);
            workers.forEach(QueueWorkers::close);
        }
    }
}
