// SPDX-License-Identifier: Apache-2.0
package io.paxos.typed;

import io.paxos.KeyedStateMachine;
import java.util.List;

/**
 * A {@link KeyedStateMachine} with the application's types. Implement {@link #keysOf}, {@link #keysOfQuery} and
 * {@link #retain}, besides the methods of a {@link TypedStateMachine}. If each command uses the value of one key,
 * {@link ValueMachine#perKey} needs less code.
 *
 * @param <C> commands
 * @param <R> results of commands
 * @param <Q> queries
 * @param <A> answers to queries
 */
public abstract class KeyedTypedStateMachine<C, R, Q, A> extends TypedStateMachine<C, R, Q, A>
        implements KeyedStateMachine {

    private final Codecs<C, R, Q, A> codecs;

    /** Creates a machine in its initial state. */
    protected KeyedTypedStateMachine(Codecs<C, R, Q, A> codecs) {
        super(codecs);
        this.codecs = codecs;
    }

    /**
     * Returns the keys that a command uses, as in {@code List.of(Codec.STRING.encode(order.item()))}. The rules of
     * {@link KeyedStateMachine#keys} apply.
     */
    protected abstract List<byte[]> keysOf(C command);

    /** Like {@link #keysOf}, for a query. */
    protected abstract List<byte[]> keysOfQuery(Q query);

    @Override
    public final List<byte[]> keys(byte[] command) {
        return keysOf(codecs.commands().decode(command));
    }

    @Override
    public final List<byte[]> queryKeys(byte[] query) {
        return keysOfQuery(codecs.queries().decode(query));
    }
}
