// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.table;

import io.paxos.Outcome;
import io.paxos.PaxosException;
import io.paxos.ReadLevel;
import io.paxos.examples.kv.Main.OperatorException;
import io.paxos.internal.base.PlainText;
import io.paxos.internal.facade.MemberLink;
import io.paxos.internal.tables.batch.CallEnd;
import io.paxos.internal.tables.batch.CallFailures;
import io.paxos.internal.tables.batch.UpdateAttempt;
import io.paxos.internal.tables.remote.RemoteRows;
import io.paxos.internal.tables.remote.TableQuery;
import io.paxos.internal.tables.remote.UsageAnswer;
import io.paxos.internal.tables.runtime.RemoteReader;
import io.paxos.internal.tables.runtime.RemoteWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;
import picocli.CommandLine;

/** The tables of one cluster or one past state, for one command of the tool. */
final class ReachedTables {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    /** The work of one command. An {@link IllegalArgumentException} stands for input that the tables refuse. */
    @FunctionalInterface
    interface TableTask {
        void run(ReachedTables tables) throws IOException, InterruptedException;
    }

    private final MemberLink link;
    private final RemoteReader reader;
    private final RemoteWriter writer;

    private ReachedTables(MemberLink link) {
        this.link = link;
        this.reader = new RemoteReader(link);
        this.writer = new RemoteWriter(link, reader);
    }

    /** Runs the task, and words its failures for an operator. Returns the exit code. */
    static int run(MemberLink link, TableTask task) throws IOException, OperatorException {
        try {
            task.run(new ReachedTables(link));
            return CommandLine.ExitCode.OK;
        } catch (UncheckedIOException failed) {
            throw failed.getCause();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new OperatorException("the command was interrupted");
        } catch (IllegalArgumentException | PaxosException refused) {
            boolean isOpen = refused instanceof PaxosException known && known.mayHaveBeenApplied();
            throw new OperatorException(PlainText.oneLine(String.valueOf(refused.getMessage()))
                    + (isOpen ? "; the change may have taken effect" : ""));
        }
    }

    /** Returns a state that includes each acknowledged update. The caller must close it. */
    RemoteRows open() {
        return reader.open(ReadLevel.LINEARIZABLE, () -> TIMEOUT);
    }

    <T> T read(Function<RemoteRows, T> function) {
        try (RemoteRows state = open()) {
            return function.apply(state);
        }
    }

    /** Returns the use of the quota, and the sizes of at most {@link TableQuery#ITEMS_MAX} tables. */
    UsageAnswer usage(List<byte[]> prefixes) {
        return reader.usage(ReadLevel.LOCAL, prefixes, TIMEOUT);
    }

    byte[] query(TableQuery query) {
        return reader.ask(ReadLevel.LOCAL, query, TIMEOUT);
    }

    /** Commits an update, or throws the exception of its function. The description is for the audit log. */
    void update(String description, BiConsumer<UpdateAttempt, RemoteRows> function) {
        if (link instanceof AdminLink admin) {
            admin.describeUpdates(description);
        }
        CallEnd end = writer.update(TIMEOUT, function);
        switch (end) {
            case CallEnd.Returned _ -> {}
            case CallEnd.Threw(RuntimeException thrown) -> throw thrown;
            case CallEnd.Threw(Throwable thrown) -> throw new IllegalStateException(thrown);
            case CallEnd.Refused refused -> throw CallFailures.refusal(refused.reason(), refused.detail());
            case CallEnd.Unknown(String detail) -> throw CallFailures.of(new Outcome.Unknown(Optional.empty(), detail));
            case CallEnd.TimedOut timedOut ->
                throw CallFailures.refusal(Outcome.Reason.NO_LEADER, "the update had no effect: " + timedOut.detail());
            case CallEnd.Full _ ->
                throw new IllegalArgumentException("the update would exceed "
                        + usage(List.of()).usage().budgets().describeQuota()
                        + "; delete rows, or raise that node's heap or bytesMax");
        }
    }
}
