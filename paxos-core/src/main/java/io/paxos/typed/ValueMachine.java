// SPDX-License-Identifier: Apache-2.0
package io.paxos.typed;

import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.HistoricStateMachine;
import io.paxos.PaxosNode;
import io.paxos.Snapshot;
import io.paxos.StateMachine;
import io.paxos.internal.base.EmittedEvents;
import io.paxos.model.Entry;
import java.io.DataInput;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * A state machine whose state is one immutable value. It needs no snapshot code.
 * <pre>{@code
 * ValueMachine.of(Codecs.of(Codec.LONG, Codec.LONG), 0L, Codec.LONG,
 *         (total, amount) -> new Transition<>(total + amount, total + amount));
 * }</pre>
 *
 * <p>Never modify a state, because another thread may be writing it to a snapshot. {@code TestCluster} and
 * {@code StateMachineCheck} fail a command whose step does that, and a node warns of it. A copy per command suits
 * states of some thousand entries. For more, call {@link #perKey}, or extend {@link TypedStateMachine}.
 *
 * <p>The heap must be four times the state, or three times if the state's codec {@linkplain Codec#ofStreams streams}.
 * The node's health warns when the state approaches that limit.
 *
 * <p>Each node needs its own instance. The {@code with} methods return a new one, in the initial state.
 *
 * @param <S> the state
 * @param <C> commands
 * @param <R> results of commands
 * @param <Q> queries
 * @param <A> answers to queries
 */
public final class ValueMachine<S, C, R, Q, A> extends TypedStateMachine<C, R, Q, A>
        implements TransactionalTypedStateMachine<C>, HistoricStateMachine {

    /**
     * A deterministic function that applies one command. If it throws on all voters, the state stays unchanged, and
     * the sender gets an {@link io.paxos.InvalidCommandException} with the text of the exception.
     *
     * <p>That holds even if the step has modified its input, because the machine then rebuilds the state from earlier
     * commands. So a step may run more than once for a command, and must have no side effects.
     *
     * @param <S> the state
     * @param <C> commands
     * @param <R> results of commands
     */
    @FunctionalInterface
    public interface Step<S, C, R> {

        /** Applies a command. The entry has its position, agreed time and session. */
        Transition<S, R> apply(S state, C command, Entry entry);
    }

    /** @param refusals null unless the machine takes part in transactions */
    record Definition<S, C, R, Q, A>(
            Codecs<C, R, Q, A> codecs,
            S initial,
            Codec<S> states,
            Step<S, C, R> step,
            @Nullable Predicate<? super R> refusals,
            Duration history) {

        /** Applies a command that is not only tried. */
        Transition<S, R> apply(S state, C command, Entry entry) {
            Transition<S, R> transition = step.apply(state, command, entry);
            if (refusals != null && refusals.test(transition.result())) {
                EmittedEvents.markRefused(entry.events());
            }
            return transition;
        }

        S stateAfter(S state, Entry entry) {
            return step.apply(state, codecs.commands().decode(entry.command()), entry)
                    .state();
        }

        Optional<R> refusalIn(Transition<S, R> transition) {
            return Optional.of(transition.result()).filter(result -> refusals != null && refusals.test(result));
        }
    }

    /** @param oldFormats returns the encoder for an agreed release, or null if the codec of the state applies */
    private record Releases<S, C>(
            int own,
            ToIntFunction<? super C> ofCommand,
            IntFunction<@Nullable Function<? super S, byte[]>> oldFormats) {}

    final Definition<S, C, R, Q, A> definition;
    final BiFunction<? super S, ? super Q, ? extends A> queries;
    private final Consumer<? super C> commandCheck;
    private final Releases<S, C> releases;
    private final ValueSnapshots<S> snapshots;
    private final StateBytes<S> bytes;
    private final RecentState<S> recent;
    private final StepCheck<S> stepCheck;
    private volatile S state;

    /** The state that a read of the past sees. Other threads must see the present one meanwhile. */
    private volatile @Nullable View<S> view;

    private record View<S>(Thread reader, S state) {}

    private ValueMachine(
            Definition<S, C, R, Q, A> definition,
            BiFunction<? super S, ? super Q, ? extends A> queries,
            Consumer<? super C> commandCheck,
            Releases<S, C> releases) {
        super(definition.codecs);
        this.definition = definition;
        this.queries = Objects.requireNonNull(queries, "queries");
        this.commandCheck = Objects.requireNonNull(commandCheck, "check");
        this.releases = releases;
        this.snapshots = new ValueSnapshots<>(definition.states);
        this.bytes = new StateBytes<>(definition.states, snapshots);
        this.recent = new RecentState<>(bytes, definition::stateAfter);
        this.stepCheck = new StepCheck<>(bytes);
        this.state = definition.initial;
    }

    /**
     * Creates a machine of release 1 that answers no queries.
     *
     * @param states converts the state for snapshots
     * @param step applies one command. It must be deterministic. See {@link Step} for exceptions
     */
    public static <S, C, R, Q, A> ValueMachine<S, C, R, Q, A> of(
            Codecs<C, R, Q, A> codecs, S initial, Codec<S> states, BiFunction<S, C, Transition<S, R>> step) {
        Objects.requireNonNull(step, "step");
        return of(codecs, initial, states, (state, command, entry) -> step.apply(state, command));
    }

    /** Like {@link #of(Codecs, Object, Codec, BiFunction)}, for a step that needs the position or agreed time. */
    public static <S, C, R, Q, A> ValueMachine<S, C, R, Q, A> of(
            Codecs<C, R, Q, A> codecs, S initial, Codec<S> states, Step<S, C, R> step) {
        Objects.requireNonNull(states, "states").requireLossless(Objects.requireNonNull(initial, "initial"));
        return new ValueMachine<>(
                new Definition<>(codecs, initial, states, Objects.requireNonNull(step, "step"), null, Duration.ZERO),
                (state, query) -> {
                    throw new UnsupportedOperationException("this machine answers no queries; call withQueries");
                },
                command -> {},
                new Releases<>(1, codecs.releases(), agreedRelease -> null));
    }

    /** Returns a machine that answers queries with this function. An exception fails only that read. */
    public ValueMachine<S, C, R, Q, A> withQueries(BiFunction<? super S, ? super Q, ? extends A> answers) {
        return new ValueMachine<>(definition, answers, commandCheck, releases);
    }

    /** Returns a machine that keeps a command out of the log if the check throws. Any thread may run the check. */
    public ValueMachine<S, C, R, Q, A> withValidation(Consumer<? super C> check) {
        return new ValueMachine<>(definition, queries, check, releases);
    }

    /**
     * Returns a machine with another {@linkplain StateMachine#release release}. {@link Codecs#withReleases} declares
     * which commands need it.
     *
     * @param number 1 or more
     */
    public ValueMachine<S, C, R, Q, A> withRelease(int number) {
        return withRelease(number, releases.ofCommand);
    }

    /**
     * Like {@link #withRelease(int)}, with a function that replaces that of the codecs. Remote clients do not share it.
     *
     * @param ofCommand returns the first release that knows a command. A node refuses the command while a member
     *     reports an older release
     */
    public ValueMachine<S, C, R, Q, A> withRelease(int number, ToIntFunction<? super C> ofCommand) {
        checkArgument(number >= 1, "release: " + number + " is below 1");
        return new ValueMachine<>(
                definition,
                queries,
                commandCheck,
                new Releases<>(number, Objects.requireNonNull(ofCommand, "ofCommand"), releases.oldFormats));
    }

    /**
     * Returns a machine whose snapshots keep an old format until the {@linkplain Entry#agreedRelease agreed release}
     * has reached this number. The codec of the state writes the new format, and must read both. {@link #perKey}
     * ignores this, because it encodes its values with each command.
     *
     * @param oldFormat encodes a state as the releases below this one read it
     */
    public ValueMachine<S, C, R, Q, A> withSnapshotsBefore(int release, Function<? super S, byte[]> oldFormat) {
        Objects.requireNonNull(oldFormat, "oldFormat");
        IntFunction<@Nullable Function<? super S, byte[]>> oldFormats =
                agreed -> agreed < release ? oldFormat : releases.oldFormats.apply(agreed);
        return new ValueMachine<>(
                definition, queries, commandCheck, new Releases<>(releases.own, releases.ofCommand, oldFormats));
    }

    /**
     * Returns a machine that takes part in transactions, and can refuse messages. Its check
     * {@linkplain #tryInOrder tries the commands in order}, and keeps none of their effects.
     *
     * @param isRefusal returns whether a result refuses the transaction or the message. It must be deterministic
     */
    public ValueMachine<S, C, R, Q, A> withTransactions(Predicate<? super R> isRefusal) {
        return with(Objects.requireNonNull(isRefusal, "isRefusal"), definition.history);
    }

    /**
     * Returns a machine that keeps its past states, so that {@link io.paxos.ReadLevel#at} can read them. The heap must
     * hold all states of that duration.
     *
     * @param duration from 0 to 1 day
     */
    public ValueMachine<S, C, R, Q, A> withHistory(Duration duration) {
        if (duration.isNegative() || duration.compareTo(Duration.ofDays(1)) > 0) {
            throw new IllegalArgumentException("history: " + duration + " is outside the allowed range PT0S..PT24H");
        }
        return with(definition.refusals, duration);
    }

    private ValueMachine<S, C, R, Q, A> with(@Nullable Predicate<? super R> refusals, Duration history) {
        Definition<S, C, R, Q, A> old = definition;
        var next = new Definition<>(old.codecs, old.initial, old.states, old.step, refusals, history);
        return new ValueMachine<>(next, queries, commandCheck, releases);
    }

    /**
     * Returns a machine that has one such value for each key, and whose group can be split. Call this method last.
     *
     * @param ofCommand returns the key whose value a command gets. An exception keeps the command out of the log. Any
     *     thread may run this function, and its results must not change between releases
     * @param ofQuery the same for queries
     */
    public KeyedValueMachine<S, C, R, Q, A> perKey(
            Function<? super C, String> ofCommand, Function<? super Q, String> ofQuery) {
        return new KeyedValueMachine<>(this, ofCommand, ofQuery);
    }

    /** Returns this node's state, which may be stale. For a consistent one, call it inside {@link PaxosNode#read}. */
    public S state() {
        View<S> past = view;
        return past != null && past.reader.equals(Thread.currentThread()) ? past.state : state;
    }

    @Override
    public Duration history() {
        return definition.history;
    }

    @Override
    public PastState keep() {
        S kept = state;
        return read -> {
            view = new View<>(Thread.currentThread(), kept);
            try {
                read.run();
            } finally {
                view = null;
            }
        };
    }

    /**
     * Makes a command fail if its step modifies the state, or returns one that no snapshot can hold. The test clusters
     * call this. It is too slow for production.
     */
    public void useInTest() {
        stepCheck.useInTest();
    }

    /** Other machines may share the initial value. So a step meets that value only after it has left a copy alone. */
    @Override
    @SuppressWarnings("ReferenceEquality")
    void beforeDecoding(Entry entry) {
        if (state == definition.initial
                && (stepCheck.hasFoundModification()
                        || (stepCheck.checksCommand(state)
                                && stepCheck.modifiesCopy(
                                        state, copy -> definition.stateAfter(copy, RecentState.copyOf(entry)))))) {
            state = copyIfModified(state);
        }
        recent.beforeCommand(state, entry);
    }

    /** Returns a state that no later step modifies, if the step is known to do that. */
    private S copyIfModified(S original) {
        S copy = stepCheck.hasFoundModification() && bytes.fitsIntoHeap(original) ? bytes.copyOf(original) : null;
        return copy == null ? original : copy;
    }

    @Override
    protected R execute(C command, Entry entry) {
        S input = state;
        Transition<S, R> transition = stepCheck.checksCommand(input)
                ? stepCheck.run(input, () -> definition.apply(input, command, entry))
                : definition.apply(input, command, entry);
        state = requireStorable(transition.state());
        return transition.result();
    }

    /**
     * A field such as an {@code Object} can make a state unfit for snapshots at any command. Only the type selects this
     * check, so all members fail the same commands. For other types, it would cost much and find little.
     */
    private S requireStorable(S next) {
        if (definition.states.isOpenJson()) {
            definition.states.requireLossless(next);
        }
        return next;
    }

    @Override
    byte[] executeAndEncode(C command, Entry entry) {
        S before = state;
        try {
            return super.executeAndEncode(command, entry);
        } catch (Throwable thrown) {
            state = before;
            undo(entry, thrown);
            throw thrown;
        }
    }

    /**
     * Removes what a failed step has modified, or leaves that to a replay. The state must not decide whether the
     * command is skipped, because all replicas and later builds must agree on that.
     */
    private void undo(Entry entry, Throwable thrown) {
        List<byte[]> events = entry.events();
        boolean isLimit = thrown instanceof RuntimeException && EmittedEvents.LimitException.causing(thrown) != null;
        if (EmittedEvents.isInner(events, this) || (isLimit && !EmittedEvents.mustBeWhole(events))) {
            // An outer machine may catch the exception, and a limit before the switch needs no skip. Each replay then
            // runs the step again. So the recent copy must not undo it: version 0.6.0 and other replicas have none.
            recent.keepLastCommand();
            EmittedEvents.markUndone(events, this, thrown);
        } else if (isLimit) {
            if (needsNoReplay()) {
                EmittedEvents.markUndoneForSkip(events);
            }
        } else if (thrown instanceof OutOfMemoryError || needsNoReplay()) {
            EmittedEvents.markUndone(events, this, thrown);
        } else {
            EmittedEvents.markUndoByReplay(events, this, thrown);
        }
    }

    private boolean needsNoReplay() {
        return undoModifications() || !canReplay();
    }

    /** Returns false if the state may still hold a change of the failed step. */
    private boolean undoModifications() {
        S undone = ImmutableTypes.include(state) ? state : recent.undoLastCommand(state);
        if (undone != null) {
            state = undone;
        }
        return undone != null;
    }

    /** A replay may begin with a snapshot of the initial value. If the codec fails at that, the node would stop. */
    private boolean canReplay() {
        return !bytes.isSmall(definition.initial) || bytes.copyOf(definition.initial) != null;
    }

    @Override
    protected void check(C command) {
        commandCheck.accept(command);
    }

    /** Returns whether {@link #withTransactions} was called. */
    @Override
    public boolean isTransactional() {
        return definition.refusals != null;
    }

    @Override
    public Optional<String> checkTogether(List<C> commands) {
        if (stepCheck.trialModifiesCopy(state, copy -> tryFrom(() -> copy, commands)) && stepCheck.isTest()) {
            return Optional.of(StepCheck.MODIFIES_INPUT);
        }
        return tryFrom(() -> copyIfModified(state), commands);
    }

    private Optional<String> tryFrom(Supplier<S> start, List<C> commands) {
        AtomicReference<@Nullable S> tried = new AtomicReference<>();
        return tryInOrder(
                commands,
                (command, entry) -> {
                    S before = Objects.requireNonNullElseGet(tried.get(), start);
                    Transition<S, R> transition = definition.step.apply(before, command, entry);
                    requireLosslessResult(transition.result());
                    tried.set(requireStorable(transition.state()));
                    return definition.refusalIn(transition);
                },
                () -> tried.set(null));
    }

    @Override
    protected A answer(Q query) {
        return queries.apply(state(), query);
    }

    @Override
    public int release() {
        return releases.own;
    }

    @Override
    protected int releaseFor(C command) {
        return releases.ofCommand.applyAsInt(command);
    }

    /** The snapshot fails if the codec cannot decode its own output. The node then keeps its log, and loses nothing. */
    @Override
    public Snapshot snapshot() {
        return capture(null);
    }

    @Override
    public Snapshot snapshot(int agreedRelease) {
        Function<? super S, byte[]> oldFormat = releases.oldFormats.apply(agreedRelease);
        return oldFormat == null ? super.snapshot(agreedRelease) : capture(oldFormat);
    }

    /** A small state is encoded at once, so that not even the first step that modifies it can change the snapshot. */
    private Snapshot capture(@Nullable Function<? super S, byte[]> oldFormat) {
        byte[] encoded = null;
        if (!ImmutableTypes.include(state) && bytes.isSmall(state)) {
            encoded = oldFormat == null ? bytes.encode(state) : bytes.encodeWith(oldFormat, state);
        }
        return encoded == null ? snapshots.capture(copyIfModified(state), oldFormat) : captureEncoded(encoded);
    }

    private Snapshot captureEncoded(byte[] encoded) {
        return snapshots.capture(state, _ -> encoded.clone());
    }

    @Override
    public void restore(DataInput in) throws IOException {
        recent.discard();
        state = snapshots.restore(in);
    }

    @Override
    public long snapshotHeapBytes() {
        return snapshots.heapBytesFor(state);
    }
}
