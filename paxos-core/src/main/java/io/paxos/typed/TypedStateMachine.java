// SPDX-License-Identifier: Apache-2.0
package io.paxos.typed;

import io.paxos.StateMachine;
import io.paxos.model.Entry;
import java.util.Objects;

/**
 * A {@link StateMachine} with the application's types. The rules of that interface hold here too. Implement
 * {@link #execute}, and also {@link #snapshot} and {@link #restore}. If the state is an immutable value,
 * {@link ValueMachine} needs less code.
 *
 * <p><b>State on disk.</b> A subclass can implement {@link io.paxos.DiskStateMachine} instead of snapshots. It throws a
 * storage error from {@link #execute} as an unchecked exception, which stops only this node.
 *
 * <p><b>Commands that cannot be decoded.</b> The node that receives a command decodes it, and refuses it on failure. So
 * every command in the log was decoded by some node. If this node cannot decode one, that node ran another release, and
 * has applied it. Skipping the command would lose an acknowledged write, so <em>this node stops</em> until it runs a
 * release that knows the command. {@link #releaseFor} keeps a new command out of the log until the upgrade is done.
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

    /** Returns the lowest release that knows a command. See {@link StateMachine#requiredRelease}. The default is 0. */
    protected int releaseFor(C command) {
        return 0;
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
     * Returns the result for a command in the log that cannot be decoded. The default throws, which stops this node.
     *
     * <p>Override it only if no release applies such a command. An example is a log from the time before the state
     * machine had a {@link StateMachine#validate}.
     */
    protected R skipUndecodable(Entry entry, IllegalArgumentException cause) {
        throw new IllegalStateException(
                "release " + release() + " of the state machine cannot decode a command that another release has"
                        + " accepted; start this node with a release that knows the command: " + cause.getMessage(),
                cause);
    }

    @Override
    public final void validate(byte[] command) {
        check(codecs.commands().decode(command));
    }

    @Override
    public final int requiredRelease(byte[] command) {
        return releaseFor(codecs.commands().decode(command));
    }

    @Override
    public final byte[] apply(Entry entry) {
        C command;
        try {
            command = codecs.commands().decode(entry.command());
        } catch (IllegalArgumentException undecodable) {
            return codecs.results().encode(skipUndecodable(entry, undecodable));
        }
        return codecs.results().encode(execute(command, entry));
    }

    @Override
    public byte[] query(byte[] query) {
        return codecs.answers().encode(answer(codecs.queries().decode(query)));
    }

    /** Returns 1, so that a node stops if its results differ from the majority's. Raise it when results change. */
    @Override
    public int release() {
        return 1;
    }
}
