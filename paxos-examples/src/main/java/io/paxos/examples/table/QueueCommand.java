// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.table;

import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.examples.cli.OptionRange;
import io.paxos.examples.cli.Subcommand;
import io.paxos.examples.kv.Main.OperatorException;
import io.paxos.internal.base.TextTable;
import io.paxos.internal.tables.batch.UpdateAttempt;
import io.paxos.internal.tables.catalog.FieldForm;
import io.paxos.internal.tables.queue.ItemPlace;
import io.paxos.internal.tables.queue.LeasedItem;
import io.paxos.internal.tables.queue.QueueCounts;
import io.paxos.internal.tables.queue.QueueKeys;
import io.paxos.internal.tables.queue.QueueRows;
import io.paxos.internal.tables.queue.StoredItem;
import io.paxos.internal.tables.runtime.QueueRunner;
import io.paxos.internal.tables.state.StateView;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code table queue}: shows the queues, and decides on their failed items. */
@Command(
        name = "queue",
        description = "Shows the queues, and retries or drops an item that keeps failing.",
        subcommands = {
            QueueCommand.ListQueues.class,
            QueueCommand.ListFailed.class,
            QueueCommand.RetryItem.class,
            QueueCommand.DropItem.class
        })
final class QueueCommand extends Subcommand {
    private static final String QUEUE_HELP = "The name of the queue.";

    private static QueueRows require(StateView state, String name) {
        List<String> names = QueueCounts.namesIn(state, Integer.MAX_VALUE);
        checkArgument(names.contains(name), "there is no queue " + name + "; the queues are " + names);
        return new QueueRows(name, null);
    }

    @Command(name = "list", sortOptions = false, description = "Counts the items of each queue.")
    static final class ListQueues extends Subcommand implements Callable<Integer> {
        @Mixin
        private TableSource source = new TableSource();

        @Override
        public Integer call() throws IOException, OperatorException {
            return source.run(
                    err(), tables -> RowOutput.print(TextTable.align(tables.read(ListQueues::count), i -> i > 0)));
        }

        private static List<List<String>> count(StateView state) {
            List<List<String>> rows = new ArrayList<>();
            rows.add(List.of("QUEUE", "DUE", "LATER", "RUNNING", "FAILED"));
            for (String name : QueueCounts.namesIn(state, Integer.MAX_VALUE)) {
                QueueCounts counts = QueueCounts.of(state, new QueueKeys(name), QueueRunner.dayMicros(), (_, _) -> {});
                rows.add(Stream.of(name, counts.due(), counts.later(), counts.running(), counts.failed())
                        .map(Object::toString)
                        .toList());
            }
            return rows;
        }
    }

    @Command(name = "failed", sortOptions = false, description = "Prints the failed items of a queue, oldest first.")
    static final class ListFailed extends Subcommand implements Callable<Integer> {
        @Parameters(paramLabel = "QUEUE", description = QUEUE_HELP)
        private String name = "";

        @Option(names = "--limit", paramLabel = "N", description = "The maximum number of items (default: 100).")
        private int limit = 100;

        @Mixin
        private TableSource source = new TableSource();

        @Override
        public Integer call() throws IOException, OperatorException {
            OptionRange.require("--limit", limit, 1, Integer.MAX_VALUE);
            return source.run(err(), tables -> {
                List<LeasedItem> failed =
                        tables.read(state -> require(state, name).list(state, ItemPlace.Section.FAILED, limit));
                RowOutput.print(failed.stream().map(ListFailed::format).toList());
            });
        }

        private static String format(LeasedItem failed) {
            StoredItem item = failed.item();
            var out = new StringBuilder("{\"id\":");
            JsonTexts.appendText(out, item.id());
            out.append(",\"failed\":\"")
                    .append(Instant.EPOCH.plus(item.place().micros(), ChronoUnit.MICROS))
                    .append("\",\"attempts\":")
                    .append(failed.lease().attempts())
                    .append(",\"failure\":");
            JsonTexts.appendText(out, item.failure());
            return out + "," + RowLines.formatContent(item.value(), FieldForm.UNKNOWN) + "}";
        }
    }

    abstract static class ItemChange extends Subcommand implements Callable<Integer> {
        @Parameters(index = "0", paramLabel = "QUEUE", description = QUEUE_HELP)
        private String name = "";

        @Parameters(index = "1", paramLabel = "ID", description = "The id that 'table queue failed' has printed.")
        private String id = "";

        @Mixin
        private TableServer server = new TableServer();

        abstract void change(QueueRows queue, UpdateAttempt update, String item);

        @Override
        public Integer call() throws IOException, OperatorException {
            return server.run(tables -> {
                tables.update(spec.name() + " the item " + id + " of " + name, (update, state) -> {
                    QueueRows queue = require(state, name);
                    checkArgument(queue.hasFailed(update, id), "the queue " + name + " has no failed item " + id);
                    change(queue, update, id);
                });
                out().println("OK");
            });
        }
    }

    @Command(name = "retry", sortOptions = false, description = "Makes a failed item due again, with all its attempts.")
    static final class RetryItem extends ItemChange {
        @Override
        void change(QueueRows queue, UpdateAttempt update, String item) {
            checkArgument(
                    queue.retry(update, item, QueueRunner.dayMicros()), "another run of this job has not ended yet");
        }
    }

    @Command(name = "drop", sortOptions = false, description = "Deletes a failed item.")
    static final class DropItem extends ItemChange {
        @Override
        void change(QueueRows queue, UpdateAttempt update, String item) {
            queue.cancel(update, item);
        }
    }
}
