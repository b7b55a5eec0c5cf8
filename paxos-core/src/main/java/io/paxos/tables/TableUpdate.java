// SPDX-License-Identifier: Apache-2.0
package io.paxos.tables;

import io.paxos.Outcome;
import io.paxos.internal.base.jvm.CommandFuture;
import io.paxos.internal.tables.batch.CallEnd;
import io.paxos.internal.tables.batch.CallFailures;
import io.paxos.internal.tables.batch.UpdateAttempt;
import io.paxos.internal.tables.runtime.FutureCall;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One update of the application: runs its function with typed rows, and reports its end as a result or exception. */
final class TableUpdate<R extends @Nullable Object> extends FutureCall {
    private static final int NAMED_TABLES_MAX = 16;

    private static final class UpdateCaller extends Exception {
        private static final long serialVersionUID = 1L;

        UpdateCaller() {
            super("the caller of the update");
        }
    }

    private final Tables tables;
    private final Function<Rows, R> function;
    private final @Nullable StoredRequest<R> request;

    /** Completes only for a caller that does not wait. */
    private final CompletableFuture<R> future = new CommandFuture<>();

    /** A waiting caller takes the end itself, because a future would wrap some exceptions. */
    private final CompletableFuture<Boolean> ended = new CompletableFuture<>();

    private final boolean isBlocking;

    /** The tables that the function has used, so that a message can name a row. */
    private final Set<Table<?, ?>> used = new CopyOnWriteArraySet<>();

    TableUpdate(Tables tables, Function<Rows, R> function, @Nullable StoredRequest<R> request, boolean isBlocking) {
        super(tables.timeout().toMillis(), tables.runsTwice, isBlocking);
        this.tables = tables;
        this.function = Objects.requireNonNull(function, "function");
        this.request = request;
        this.isBlocking = isBlocking;
    }

    @Override
    protected @Nullable Object run(UpdateAttempt attempt) {
        Rows rows = new Rows(tables.declarations, attempt, this::remember);
        return FunctionScope.run(
                request == null
                        ? function
                        : request.around(function, attempt, tables.runtime().hasSwitched()),
                rows,
                tables::usesNewFormats);
    }

    @Override
    protected Object origin() {
        return function.getClass();
    }

    private void remember(Table<?, ?> table) {
        if (used.size() < NAMED_TABLES_MAX) {
            used.add(table);
        }
    }

    @Override
    protected void complete() {
        if (isBlocking) {
            ended.complete(true);
        } else if (end() instanceof CallEnd.Returned) {
            future.complete(result());
        } else {
            future.completeExceptionally(failure());
        }
    }

    CompletableFuture<R> start() {
        tables.runtime().submit(this);
        return future;
    }

    /** Makes the update. Each failure shows the caller's stack trace, an exception of the function as suppressed. */
    R await() {
        tables.runtime().submitAndWait(this, ended);
        if (end() instanceof CallEnd.Returned) {
            return result();
        }
        // An application may throw one instance again and again.
        if (end() instanceof CallEnd.Threw(Throwable thrown)
                && Stream.of(thrown.getSuppressed()).noneMatch(UpdateCaller.class::isInstance)) {
            thrown.addSuppressed(new UpdateCaller());
        }
        throw TableUpdate.<RuntimeException>unchanged(failure());
    }

    @SuppressWarnings({"unchecked", "NullAway"}) // The function has returned this value.
    private R result() {
        return (R) ((CallEnd.Returned) end()).value();
    }

    /** Functions in Kotlin can also throw checked exceptions. */
    @SuppressWarnings("unchecked")
    private static <T extends Throwable> RuntimeException unchanged(Throwable thrown) throws T {
        throw (T) thrown;
    }

    private Throwable failure() {
        CallEnd end = end();
        if (end instanceof CallEnd.Threw threw) {
            return threw.thrown();
        }
        if (end instanceof CallEnd.Refused refused) {
            return CallFailures.refusal(refused.reason(), refused.detail());
        }
        if (end instanceof CallEnd.Unknown unknown) {
            // The token of the batch would also report an update that has lost as done.
            return CallFailures.of(new Outcome.Unknown(Optional.empty(), unknown.detail() + healthSuffix()));
        }
        if (end instanceof CallEnd.Full full) {
            return new TableException(
                    TableException.Reason.FULL, tables.runtime().describeUse(full.concernsRequests()));
        }
        CallEnd.TimedOut timedOut = (CallEnd.TimedOut) end;
        return new TableException(
                TableException.Reason.TIMEOUT,
                "the update had no effect within " + tables.timeout().toMillis() + " ms: " + timedOut.detail()
                        + describeContention(timedOut.contendedKey()) + healthSuffix());
    }

    private String describeContention(byte @Nullable [] key) {
        return used.stream()
                .filter(table -> key != null && table.contains(key))
                .findFirst()
                .map(table -> "; other updates contend for " + table.describe(Objects.requireNonNull(key)))
                .orElse("");
    }

    private String healthSuffix() {
        List<String> reasons = tables.runtime().healthReasons();
        return reasons.isEmpty() ? "" : "; " + String.join("; ", reasons);
    }
}
