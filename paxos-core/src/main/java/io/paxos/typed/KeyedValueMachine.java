// SPDX-License-Identifier: Apache-2.0
package io.paxos.typed;

import io.paxos.HistoricStateMachine;
import io.paxos.HostedGroup;
import io.paxos.PaxosNode;
import io.paxos.Snapshot;
import io.paxos.internal.base.EmittedEvents;
import io.paxos.model.Entry;
import io.paxos.model.HashSlotRange;
import java.io.DataInput;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;

/**
 * A map in memory with one value for each key. Its group can be split without further code.
 * <pre>{@code
 * ValueMachine.of(Codecs.of(Codec.STRING, Codec.LONG), 0L, Codec.LONG,
 *                 (visits, guest) -> new Transition<>(visits + 1, visits + 1))
 *         .withQueries((visits, guest) -> visits)
 *         .perKey(guest -> guest, guest -> guest);
 * }</pre>
 *
 * <p>Each key begins with the initial value. A key with that value takes no space, so returning it deletes the key. The
 * map holds encoded values, and members compare their hash. So equal values must have equal bytes on every node.
 *
 * @param <S> the value of one key
 * @param <C> commands
 * @param <R> results of commands
 * @param <Q> queries
 * @param <A> answers to queries
 */
public final class KeyedValueMachine<S, C, R, Q, A> extends KeyedTypedStateMachine<C, R, Q, A>
        implements TransactionalTypedStateMachine<C>, HistoricStateMachine {

    /** Defines the commands and queries of one value. Its own state is unused. */
    private final ValueMachine<S, C, R, Q, A> template;

    private final ValueMachine.Definition<S, C, R, Q, A> definition;
    private final Function<? super C, String> keyOfCommand;
    private final Function<? super Q, String> keyOfQuery;
    private final byte[] initial;
    private HashSlotMap values = new HashSlotMap();
    private final ReplacedValues replaced = new ReplacedValues();

    KeyedValueMachine(
            ValueMachine<S, C, R, Q, A> template,
            Function<? super C, String> ofCommand,
            Function<? super Q, String> ofQuery) {
        super(template.definition.codecs());
        this.template = template;
        this.definition = template.definition;
        this.keyOfCommand = Objects.requireNonNull(ofCommand, "ofCommand");
        this.keyOfQuery = Objects.requireNonNull(ofQuery, "ofQuery");
        this.initial = definition.states().encode(definition.initial());
    }

    /** Returns the value of a key. Call it inside {@link PaxosNode#read}, after {@link HostedGroup#requireKeys}. */
    public S state(String key) {
        return valueOf(Codec.STRING.encode(key));
    }

    private S valueOf(byte[] key) {
        return definition.states().decode(replaced.valueOf(key, bytesOf(key)).clone());
    }

    private byte[] bytesOf(byte[] key) {
        return Objects.requireNonNullElse(values.get(key), initial);
    }

    @Override
    public Duration history() {
        return definition.history();
    }

    @Override
    public PastState keep() {
        return replaced.keep();
    }

    @Override
    protected List<byte[]> keysOf(C command) {
        return List.of(Codec.STRING.encode(keyOfCommand.apply(command)));
    }

    @Override
    protected List<byte[]> keysOfQuery(Q query) {
        return List.of(Codec.STRING.encode(keyOfQuery.apply(query)));
    }

    /** Returns true, because a query sees only the value of its key. */
    @Override
    public boolean dependsOnlyOnKeys(byte[] query) {
        return true;
    }

    @Override
    protected void check(C command) {
        template.check(command);
        keysOf(command);
    }

    @Override
    protected R execute(C command, Entry entry) {
        return run(command, entry, result -> result);
    }

    @Override
    byte[] executeAndEncode(C command, Entry entry) {
        try {
            return run(command, entry, this::encodeResult);
        } catch (Throwable thrown) {
            EmittedEvents.markUndone(entry.events(), this, thrown);
            throw thrown;
        }
    }

    /** Changes the state last, so that an exception of the application's code leaves it as it was. */
    private <T> T run(C command, Entry entry, Function<R, T> toReply) {
        byte[] key = keysOf(command).get(0);
        Transition<S, R> transition = definition.apply(valueOf(key), command, entry);
        byte[] next = definition.states().encode(transition.state());
        T reply = toReply.apply(transition.result());
        if (replaced.isRecording()) {
            replaced.add(key, bytesOf(key));
        }
        values.set(key, Arrays.equals(next, initial) ? null : next);
        return reply;
    }

    /** Returns whether {@link ValueMachine#withTransactions} was called. */
    @Override
    public boolean isTransactional() {
        return template.isTransactional();
    }

    @Override
    public Optional<String> checkTogether(List<C> commands) {
        Map<String, byte[]> tried = new HashMap<>();
        return tryInOrder(
                commands,
                (command, entry) -> {
                    String key = keyOfCommand.apply(command);
                    byte[] changed = tried.get(key);
                    S value = changed == null ? state(key) : definition.states().decode(changed);
                    Transition<S, R> transition = definition.step().apply(value, command, entry);
                    requireLosslessResult(transition.result());
                    tried.put(key, definition.states().encode(transition.state()));
                    return definition.refusalIn(transition);
                },
                tried::clear);
    }

    @Override
    protected A answer(Q query) {
        return template.queries.apply(state(keyOfQuery.apply(query)), query);
    }

    @Override
    public int release() {
        return template.release();
    }

    @Override
    protected int releaseFor(C command) {
        return template.releaseFor(command);
    }

    @Override
    public void retain(HashSlotRange range) {
        values.retain(range);
    }

    @Override
    public OptionalLong digest() {
        return OptionalLong.of(values.digest());
    }

    @Override
    public Snapshot snapshot() {
        return values.capture();
    }

    @Override
    public void restore(DataInput in) throws IOException {
        values = HashSlotMap.read(in);
    }
}
