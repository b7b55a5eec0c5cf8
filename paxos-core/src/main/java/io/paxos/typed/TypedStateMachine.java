// SPDX-License-Identifier: Apache-2.0
package io.paxos.typed;

import io.paxos.StateMachine;
import io.paxos.internal.base.Causes;
import io.paxos.internal.base.CheckInputs;
import io.paxos.internal.base.EmittedEvents;
import io.paxos.internal.base.LossyValueException;
import io.paxos.internal.base.UserFailures;
import io.paxos.internal.base.jvm.RunningCheck;
import io.paxos.model.Entry;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * A {@link StateMachine} with the application's types. The rules of that interface hold here too. Implement
 * {@link #execute}, and also {@link #snapshot} and {@link #restore}. If the state is an immutable value,
 * {@link ValueMachine} needs less code.
 *
 * <p><b>State on disk.</b> A subclass can implement {@link io.paxos.DiskStateMachine} instead of snapshots. It throws a
 * storage error from {@link #execute} as an unchecked exception, which stops only this node.
 *
 * <p><b>Across groups.</b> {@link Codecs#message} creates messages. To take part in transactions, implement
 * {@link TransactionalTypedStateMachine}.
 *
 * <p><b>Commands that cannot be decoded.</b> The node that receives a command decodes it, and refuses it on failure. So
 * every command in the log was decoded by some node. If this node cannot decode one, that node ran another release, and
 * has applied it. Skipping the command would lose an acknowledged write, so <em>this node stops</em> until it runs a
 * release that knows the command. {@link #releaseFor} keeps a new command out of the log until the upgrade is done.
 *
 * <p><b>Unknown fields.</b> That node also refuses a JSON command with a field that the codec would ignore, and a query
 * with one fails. The refusal of a command is {@linkplain io.paxos.InvalidCommandException#isTransient transient}.
 * A command in the log is only decoded.
 *
 * @param <C> commands
 * @param <R> results of commands
 * @param <Q> queries
 * @param <A> answers to queries
 */
public abstract class TypedStateMachine<C, R, Q, A> implements StateMachine {

    private final Codecs<C, R, Q, A> codecs;

    /** Creates a machine in its initial state. */
    protected TypedStateMachine(Codecs<C, R, Q, A> codecs) {
        this.codecs = Objects.requireNonNull(codecs, "codecs");
    }

    /**
     * Applies one command. Must be deterministic. Return a business failure as a result, and throw only storage errors.
     *
     * @param entry the command's position, agreed time and session. It also {@linkplain Entry#emit emits} events
     * @return never null
     */
    protected abstract R execute(C command, Entry entry);

    /**
     * Checks a decoded command before it enters the log. The default accepts every command. Runs on any thread, so it
     * must not use the state.
     *
     * @throws RuntimeException to refuse the command
     */
    protected void check(C command) {}

    /**
     * Returns the lowest release that knows a command. See {@link StateMachine#requiredRelease}. A machine with
     * release 1 takes all members to have that release, so declare your first new command with release 2.
     *
     * <p>The default calls the function of {@link Codecs#withReleases}, and returns 0 without one. Prefer that function
     * to an override, because remote clients share it.
     */
    protected int releaseFor(C command) {
        return codecs.releases().applyAsInt(command);
    }

    /**
     * Answers a query without changing the state.
     *
     * @throws RuntimeException to fail this read. The default throws {@link UnsupportedOperationException}
     */
    protected A answer(Q query) {
        throw new UnsupportedOperationException(getClass().getName() + " answers no queries");
    }

    /**
     * Returns the result for a command in the log that cannot be decoded. The default throws, which makes it a
     * {@link io.paxos.FailedCommand}.
     *
     * <p>Override it only if no release applies such a command. An example is a log from the time before the state
     * machine had a {@link StateMachine#validate}.
     */
    protected R skipUndecodable(Entry entry, IllegalArgumentException cause) {
        String advice = "release " + release() + " of the state machine cannot decode a command that another release"
                + " has accepted; start this node with a release that knows the command";
        throw UserFailures.withAdvice(new IllegalStateException(advice + ": " + cause.getMessage(), cause), advice);
    }

    /**
     * Implements {@link TransactionalTypedStateMachine#checkTogether} by trying the commands in order. Their events and
     * messages are discarded, and too many of them refuse the command. So does a value that JSON would change.
     *
     * <p>The entries have the times and the release of {@link io.paxos.CheckContext}, and {@code apply} gets the same.
     * So success may depend on those.
     *
     * <p>It may also depend on the position and the session. Those change while a transaction holds its lock. So if a
     * command has read one, the check runs again at the commit, with the real ones. Only if that check refuses,
     * {@code apply} gets the positions and the session of the first one. See {@link Entry#position()}.
     *
     * <p>A log switches to real entries at its first message or transaction. Before that, and outside a node, the
     * commands are tried twice, at invented positions: at agreed time 0, and after 100 years. A refusal at either time
     * counts.
     *
     * @param attempt applies a command, and returns its result only if that is a refusal
     * @param undo restores the state from before the first command
     */
    protected final Optional<String> tryInOrder(
            List<C> commands, BiFunction<C, Entry, Optional<R>> attempt, Runnable undo) {
        List<Entry> trials = checkInputs().trials();
        for (Entry trial : trials) {
            Optional<String> refusal = Optional.empty();
            for (int i = 0; i < commands.size() && refusal.isEmpty(); i++) {
                refusal = tryOne(commands.get(i), trial, i, attempt);
            }
            undo.run();
            if (refusal.isPresent()) {
                return trials.indexOf(trial) == 0
                        ? refusal
                        : Optional.of("a command depends on the time; later its refusal would be: " + refusal.get());
            }
        }
        return Optional.empty();
    }

    /** Returns the result of a trial. If JSON refuses it, the trial must fail, because a committed part cannot. */
    protected final R requireLosslessResult(R result) {
        codecs.results().requireLossless(result);
        return result;
    }

    private static CheckInputs checkInputs() {
        return RunningCheck.inputs().orElseGet(CheckInputs::withoutSlot);
    }

    private Optional<String> tryOne(C command, Entry trial, int index, BiFunction<C, Entry, Optional<R>> attempt) {
        byte[] encoded;
        C copy; // The attempt may change its command.
        try {
            encoded = codecs.commands().encode(command);
            copy = codecs.commands().decode(encoded);
        } catch (IllegalArgumentException unencodable) {
            return Optional.of("a command cannot be encoded again for its trial");
        }
        try {
            Entry entry = checkInputs().entryOf(trial, index, encoded);
            return attempt.apply(copy, entry).map(result -> reasonFor(command, result));
        } catch (RuntimeException thrown) {
            RuntimeException limit = EmittedEvents.LimitException.causing(thrown);
            RuntimeException refusal = limit != null ? limit : Causes.find(thrown, LossyValueException.class);
            if (refusal == null) {
                throw thrown;
            }
            return Optional.of(String.valueOf(refusal.getMessage()));
        }
    }

    /**
     * Explains a refusal in {@link #tryInOrder} to the transaction's caller. Must be deterministic. The default returns
     * the encoded result if that is a line of text, and otherwise a general reason.
     */
    protected String reasonFor(C command, R result) {
        String text = new String(encodeReply(codecs.results(), result), StandardCharsets.UTF_8);
        boolean isText = !text.isEmpty() && text.chars().noneMatch(each -> each < ' ' || each == 0xfffd);
        return isText ? text : "the state machine refuses a command";
    }

    final Optional<String> decodeAndCheck(List<byte[]> commands, Function<List<C>, Optional<String>> check) {
        List<C> decoded = new ArrayList<>(commands.size());
        for (byte[] command : commands) {
            try {
                decoded.add(codecs.commands().decode(command));
            } catch (IllegalArgumentException undecodable) {
                CheckInputs inputs = checkInputs();
                skipUndecodable(inputs.entryOf(inputs.trials().get(0), decoded.size(), command.clone()), undecodable);
                return Optional.of("a command cannot be decoded");
            }
        }
        try {
            return check.apply(decoded);
        } catch (RuntimeException thrown) {
            EmittedEvents.LimitException limit = EmittedEvents.LimitException.causing(thrown);
            if (limit == null || !limit.isOfText()) {
                throw thrown;
            }
            return Optional.of(String.valueOf(limit.getMessage()));
        }
    }

    @Override
    public final void validate(byte[] command) {
        check(codecs.commands().decodeWhole(command));
    }

    @Override
    public final int requiredRelease(byte[] command) {
        int required = releaseFor(codecs.commands().decode(command));
        // Typed machines begin with release 1. So its commands need not wait for the report of a member that is down.
        return required == 1 && release() == 1 ? 0 : required;
    }

    @Override
    public final byte[] apply(Entry entry) {
        beforeDecoding(entry);
        C command;
        try {
            command = codecs.commands().decode(entry.command());
        } catch (IllegalArgumentException undecodable) {
            return encodeReply(codecs.results(), skipUndecodable(entry, undecodable));
        }
        return executeAndEncode(command, entry);
    }

    /** Lets a subclass keep the entry, whose bytes the decoder may change. */
    void beforeDecoding(Entry entry) {}

    /** A subclass that undoes failed commands overrides this, because the codec of the result can throw too. */
    byte[] executeAndEncode(C command, Entry entry) {
        return encodeResult(execute(command, entry));
    }

    final byte[] encodeResult(R result) {
        return encodeReply(codecs.results(), result);
    }

    private static <T> byte[] encodeReply(Codec<T> codec, T reply) {
        return Utf8Text.Fallback.REPLACE.ifRefused(() -> codec.encode(reply));
    }

    @Override
    public byte[] query(byte[] query) {
        return encodeReply(codecs.answers(), answer(codecs.queries().decodeWhole(query)));
    }

    /** Returns 1, so that a node stops if its results differ from the majority's. Raise it when results change. */
    @Override
    public int release() {
        return 1;
    }
}
