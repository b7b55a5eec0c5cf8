// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.check;

import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.model.Position;
import io.paxos.simulation.check.Model;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The operations of a set of clients, with their real-time order. Immutable.
 *
 * <p>An <em>open</em> operation has no response, so its outcome is unknown.
 *
 * <p>With {@link #builder()}, the order of the calls defines the order of events. With {@link #ofTimes}, timestamps
 * define it.
 *
 * @param <I> inputs of the model
 * @param <O> outputs of the model
 */
public final class History<I, O> {
    /** The event index of an open operation's response: after all other events. */
    static final int NEVER = Integer.MAX_VALUE;

    private final List<Operation<I, O>> operations;
    private final int[] invocations;
    private final int[] responses;
    private final Map<Integer, LogPlace> places;

    private History(
            List<Operation<I, O>> operations, int[] invocations, int[] responses, Map<Integer, LogPlace> places) {
        this.places = places;
        this.operations = List.copyOf(operations);
        this.invocations = invocations;
        this.responses = responses;
    }

    /** Returns a builder for clients that have at most one operation in flight. */
    public static <I, O> Builder<I, O> builder() {
        return new Builder<>(1);
    }

    /**
     * Returns a builder for clients that can have several operations in flight.
     *
     * @throws IllegalArgumentException if the limit is below 1
     */
    public static <I, O> Builder<I, O> builder(int inFlightPerClientMax) {
        return new Builder<>(inFlightPerClientMax);
    }

    /**
     * Creates a history from operations in any order. An operation precedes another if its response is earlier than the
     * other's invocation.
     *
     * <p>Equal times count as overlapping. A coarse clock can therefore hide a violation, but cannot cause a false one.
     * A simulator should pass event numbers as times, or use {@link #builder()}.
     */
    public static <I, O> History<I, O> ofTimes(List<Operation<I, O>> operations) {
        int count = operations.size();
        List<Event> events = new ArrayList<>(2 * count);
        for (int i = 0; i < count; i++) {
            Operation<I, O> operation = operations.get(i);
            events.add(new Event(operation.invokedAt(), false, i));
            if (!operation.isOpen()) {
                events.add(new Event(operation.respondedAt(), true, i));
            }
        }
        events.sort(Comparator.comparingLong(Event::at).thenComparing(Event::isResponse));
        int[] invocations = new int[count];
        int[] responses = new int[count];
        Arrays.fill(responses, NEVER);
        List<Integer> byInvocation = new ArrayList<>(count);
        for (int eventIndex = 0; eventIndex < events.size(); eventIndex++) {
            Event event = events.get(eventIndex);
            if (event.isResponse()) {
                responses[event.operation()] = eventIndex;
            } else {
                invocations[event.operation()] = eventIndex;
                byInvocation.add(event.operation());
            }
        }
        return new History<>(
                byInvocation.stream().map(operations::get).toList(),
                byInvocation.stream().mapToInt(index -> invocations[index]).toArray(),
                byInvocation.stream().mapToInt(index -> responses[index]).toArray(),
                Map.of());
    }

    /** Returns an unmodifiable list of all operations, ordered by invocation. */
    public List<Operation<I, O>> operations() {
        return operations;
    }

    /** Returns the event index of an operation's invocation. */
    int invocation(int operation) {
        return invocations[operation];
    }

    /** Returns the event index of an operation's response, or {@link #NEVER}. */
    int response(int operation) {
        return responses[operation];
    }

    /** Returns where an operation took effect in the log, or null if it has no mark. */
    @Nullable
    LogPlace place(int operation) {
        return places.get(operation);
    }

    /** Returns whether the first ended before the second began. Both are indexes into {@link #operations()}. */
    boolean precedes(int first, int second) {
        return responses[first] < invocations[second];
    }

    @Override
    public String toString() {
        return operations.stream().map(operation -> operation + "\n").collect(Collectors.joining());
    }

    /** At equal times, invocations sort before responses, so that the operations overlap. */
    private record Event(long at, boolean isResponse, int operation) {}

    /**
     * Records operations as they happen. Thread-safe.
     *
     * <p>The order of the calls is the order of events. Call {@link #invoke} before sending a request, and
     * {@link #respond} after receiving the response. The {@code at} times do not affect that order.
     *
     * @param <I> inputs of the model
     * @param <O> outputs of the model
     */
    public static final class Builder<I, O> {
        private final int inFlightPerClientMax;
        private final List<Entry<I, O>> entries = new ArrayList<>();
        private final Map<Long, Integer> inFlightByClient = new HashMap<>();
        private int nextEventIndex;

        private Builder(int inFlightPerClientMax) {
            checkArgument(
                    inFlightPerClientMax >= 1, "inFlightPerClientMax: " + inFlightPerClientMax + " is less than 1");
            this.inFlightPerClientMax = inFlightPerClientMax;
        }

        /**
         * Records the start of an operation.
         *
         * @return the number that identifies the operation in later calls
         * @throws IllegalStateException if the client already has its maximum of operations in flight
         */
        public synchronized int invoke(long client, I input, long at) {
            Objects.requireNonNull(input, "operation input");
            int inFlightCount = inFlightByClient.getOrDefault(client, 0);
            if (inFlightCount >= inFlightPerClientMax) {
                throw new IllegalStateException("client " + client + " invokes " + input + " at " + at + " with "
                        + inFlightCount + " operations in flight, of " + inFlightPerClientMax
                        + " allowed; respond to one or leave it open first");
            }
            Entry<I, O> entry = new Entry<>(client, input, at, nextEventIndex++);
            inFlightByClient.put(client, inFlightCount + 1);
            entries.add(entry);
            return entries.size() - 1;
        }

        /**
         * Records a response with an output.
         *
         * @throws IllegalStateException if the operation has already ended
         * @throws IllegalArgumentException if the operation does not exist, or the response precedes the invocation
         */
        public synchronized void respond(int operation, O output, long at) {
            Objects.requireNonNull(output, "operation output");
            finishWithResponse(operation, at, "is answered with " + output).output = output;
        }

        /**
         * Records that an operation took effect and returned no output.
         *
         * @throws IllegalStateException if the operation has already ended
         * @throws IllegalArgumentException if the operation does not exist, or the response precedes the invocation
         */
        public synchronized void acknowledge(int operation, long at) {
            finishWithResponse(operation, at, "is acknowledged");
        }

        /**
         * Records that the client stopped waiting, so that it can invoke another operation. The outcome stays unknown.
         *
         * @throws IllegalStateException if the operation has already ended
         * @throws IllegalArgumentException if the operation does not exist
         */
        public synchronized void leaveOpen(int operation) {
            finish(operation, "is left open");
        }

        /**
         * Removes an operation that certainly has no effect. After a timeout or a lost connection, use
         * {@link #leaveOpen} instead.
         *
         * @throws IllegalStateException if the operation has already ended
         * @throws IllegalArgumentException if the operation does not exist
         */
        public synchronized void neverTookEffect(int operation) {
            finish(operation, "never took effect").dropped = true;
        }

        /** Returns the history so far, in which operations in flight are open. Recording can continue. */
        public synchronized History<I, O> build() {
            List<Operation<I, O>> operations = new ArrayList<>(entries.size());
            int[] invocations = new int[entries.size()];
            int[] responses = new int[entries.size()];
            Map<Integer, LogPlace> places = new HashMap<>();
            int count = 0;
            for (Entry<I, O> entry : entries) {
                if (!entry.dropped) {
                    operations.add(new Operation<>(
                            entry.client, entry.input, entry.output, entry.invokedAt, entry.respondedAt));
                    invocations[count] = entry.invocation;
                    responses[count] = entry.response;
                    if (entry.place != null) {
                        places.put(count, entry.place);
                    }
                    count++;
                }
            }
            return new History<>(
                    operations, Arrays.copyOf(invocations, count), Arrays.copyOf(responses, count), places);
        }

        /**
         * Records where the log holds a command. The {@link LinearizabilityChecker} tries the order of the marked
         * operations first, and passes their times to {@link Model#atTime}. Only an operation's first mark counts.
         *
         * @param agreedTimeMillis the {@linkplain io.paxos.model.Entry#agreedTimeMillis agreed time} of the command
         * @throws IllegalArgumentException if the operation does not exist
         */
        public synchronized void markApplied(int operation, Position position, long agreedTimeMillis) {
            entry(operation, "is applied").mark(LogPlace.ofCommand(position, agreedTimeMillis));
        }

        /**
         * Like {@link #markApplied}, for a query.
         *
         * @param slot the last slot that was applied before the query
         * @throws IllegalArgumentException if the operation does not exist
         */
        public synchronized void markQueried(int operation, long slot) {
            entry(operation, "is queried").mark(LogPlace.ofQuery(slot));
        }

        /**
         * Records that the system under test executes an operation at this moment. Only {@link #buildAsExecuted} uses
         * this hint. Repeated calls, and calls after the response, have no effect.
         *
         * @throws IllegalArgumentException if the operation does not exist
         */
        public synchronized void markExecuted(int operation) {
            Entry<I, O> entry = entry(operation, "is executed");
            if (entry.execution == NEVER && entry.response == NEVER) {
                entry.execution = nextEventIndex++;
            }
        }

        /**
         * Returns a stricter history that is faster to check. Each {@linkplain #markExecuted marked} operation begins
         * and ends at its execution. Open operations without a mark are omitted.
         *
         * <p>If the stricter history is linearizable, the full history from {@link #build} is too. That holds even if
         * the marks are wrong. If the stricter history does not pass the check, the full one may still be linearizable.
         */
        public synchronized History<I, O> buildAsExecuted() {
            List<Operation<I, O>> operations = new ArrayList<>();
            for (Entry<I, O> entry : entries) {
                boolean marked = entry.execution != NEVER;
                if (!entry.dropped && (marked || entry.response != NEVER)) {
                    operations.add(new Operation<>(
                            entry.client,
                            entry.input,
                            entry.output,
                            marked ? entry.execution : entry.invocation,
                            marked ? entry.execution : entry.response));
                }
            }
            return ofTimes(operations);
        }

        private Entry<I, O> finishWithResponse(int operation, long at, String outcomeText) {
            Entry<I, O> entry = entry(operation, outcomeText);
            if (at < entry.invokedAt || at == Operation.OPEN) {
                throw new IllegalArgumentException(
                        "operation " + operation + " (" + entry.input + " of client " + entry.client
                                + ") " + outcomeText + " at " + at + ", outside the allowed range " + entry.invokedAt
                                + " (its invocation).." + (Operation.OPEN - 1));
            }
            finish(operation, outcomeText);
            entry.respondedAt = at;
            entry.response = nextEventIndex++;
            return entry;
        }

        private Entry<I, O> finish(int operation, String outcomeText) {
            Entry<I, O> entry = entry(operation, outcomeText);
            if (entry.outcome != null) {
                throw new IllegalStateException("operation " + operation + " (" + entry.input + " of client "
                        + entry.client + ") " + outcomeText + ", but it already " + entry.outcome);
            }
            entry.outcome = outcomeText;
            inFlightByClient.merge(entry.client, -1, Integer::sum);
            return entry;
        }

        private Entry<I, O> entry(int operation, String outcomeText) {
            if (operation < 0 || operation >= entries.size()) {
                throw new IllegalArgumentException("operation " + operation + " " + outcomeText + ", but "
                        + entries.size() + " operations were invoked, numbered from 0");
            }
            return entries.get(operation);
        }
    }

    private static final class Entry<I, O> {
        private final long client;
        private final I input;
        private final long invokedAt;
        private final int invocation;
        private @Nullable O output;
        private long respondedAt = Operation.OPEN;
        private int response = NEVER;
        private int execution = NEVER;
        private @Nullable String outcome;
        private @Nullable LogPlace place;
        private boolean dropped;

        private Entry(long client, I input, long invokedAt, int invocation) {
            this.client = client;
            this.input = input;
            this.invokedAt = invokedAt;
            this.invocation = invocation;
        }

        private void mark(LogPlace first) {
            if (place == null) {
                place = first;
            }
        }
    }
}
