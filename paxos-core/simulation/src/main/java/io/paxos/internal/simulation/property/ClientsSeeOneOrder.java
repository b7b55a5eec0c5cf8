// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.property;

import io.paxos.internal.simulation.check.CasRegister;
import io.paxos.internal.simulation.check.ClientOracle;
import io.paxos.internal.simulation.check.KeyValue;
import io.paxos.internal.simulation.check.Observation;
import io.paxos.internal.simulation.check.Register;
import io.paxos.internal.simulation.check.Violation;
import io.paxos.internal.simulation.trace.TraceEvent;
import io.paxos.internal.simulation.trace.TraceEvent.Answer;
import io.paxos.model.Position;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks the clients' reads and writes with the {@link ClientOracle}. The version of a key is the log position of its
 * last write.
 *
 * <p>The check covers initially empty registers, with or without compare-and-set, and maps of such registers. Each
 * write must use its unique operation number as the value, as the supplied workloads do. If a write uses another value,
 * the property stops checking, because values no longer identify their writes.
 */
public final class ClientsSeeOneOrder implements Property {

    private static final int SLOT_SHIFT = 24;
    private static final Object ONE_KEY = "register";

    /** An operation that was passed to the oracle. */
    private record Invocation(int client, boolean writes) {}

    private final ClientOracle oracle = new ClientOracle();
    private final Map<Long, Invocation> invocations = new HashMap<>();
    private final Map<Long, Long> versions = new HashMap<>();
    private boolean valuesIdentifyWrites = true;

    /** Creates the property for one run. */
    public ClientsSeeOneOrder() {}

    @Override
    public Set<TraceEvent.Kind> watches() {
        return EnumSet.of(TraceEvent.Kind.CLIENT_INVOKED, TraceEvent.Kind.EXECUTED, TraceEvent.Kind.CLIENT_ANSWERED);
    }

    @Override
    public @Nullable String observe(TraceEvent event) {
        if (!valuesIdentifyWrites) {
            return null;
        }
        if (event instanceof TraceEvent.Executed executed) {
            versions.putIfAbsent(executed.operation(), version(executed.position()));
        } else if (event instanceof TraceEvent.ClientInvoked invoked) {
            return invoked(invoked);
        } else if (event instanceof TraceEvent.ClientAnswered answered) {
            Invocation operation = invocations.get(answered.operation());
            if (operation != null) {
                return operation.writes ? writeAnswered(operation, answered) : readAnswered(answered);
            }
        }
        return null;
    }

    private static long version(Position position) {
        return (position.slot() << SLOT_SHIFT) + position.index() + 1;
    }

    private @Nullable String invoked(TraceEvent.ClientInvoked invoked) {
        Object key = ONE_KEY;
        Object input = invoked.input();
        if (input instanceof KeyValue.At<?, ?> at) {
            key = at.key();
            input = at.input();
        }
        long operation = invoked.operation();
        if (input instanceof Register.Read<?> || input instanceof CasRegister.Read<?>) {
            invocations.put(operation, new Invocation(invoked.client(), false));
            return check(new Observation.ReadInvoked(invoked.client(), operation, key));
        }
        Object written = null;
        if (input instanceof Register.Write<?> write) {
            written = write.value();
        } else if (input instanceof CasRegister.Write<?> write) {
            written = write.value();
        } else if (input instanceof CasRegister.CompareAndSet<?> swap) {
            written = swap.update();
        }
        if (!(written instanceof Long value) || value != operation) {
            valuesIdentifyWrites = written == null;
            return null;
        }
        invocations.put(operation, new Invocation(invoked.client(), true));
        return check(new Observation.WriteInvoked(new Observation.Identity(invoked.client(), operation), key));
    }

    private @Nullable String writeAnswered(Invocation operation, TraceEvent.ClientAnswered answered) {
        Observation.Identity write = new Observation.Identity(operation.client, answered.operation());
        boolean swapFailed = answered.output() instanceof CasRegister.Swapped<?> swapped && !swapped.done();
        if (answered.answer() == Answer.REFUSED || (answered.answer() == Answer.DONE && swapFailed)) {
            return check(new Observation.WriteRefused(write));
        }
        Long version = versions.get(answered.operation());
        if (answered.answer() == Answer.UNKNOWN) {
            return null;
        }
        return version == null
                ? "write " + write + " is answered and took effect nowhere"
                : check(new Observation.WriteAnswered(write, version));
    }

    private @Nullable String readAnswered(TraceEvent.ClientAnswered answered) {
        int client = answered.client();
        long number = answered.operation();
        Object output = answered.output() instanceof CasRegister.Value<?> value ? value.value() : answered.output();
        if (answered.answer() != Answer.DONE || !(output instanceof Optional<?> read)) {
            return check(new Observation.ReadAbandoned(client, number));
        }
        if (read.isEmpty()) {
            return check(new Observation.ReadAnswered(client, number, Observation.NO_VERSION, Optional.empty()));
        }
        if (!(read.get() instanceof Long value)) {
            return check(new Observation.ReadAbandoned(client, number));
        }
        Invocation writer = invocations.get(value);
        Long version = versions.get(value);
        if (writer == null || version == null) {
            return "client " + client + " read " + value + ", which "
                    + (writer == null ? "no client wrote" : "took effect nowhere");
        }
        Observation.Identity write = new Observation.Identity(writer.client, value);
        return check(new Observation.ReadAnswered(client, number, version, Optional.of(write)));
    }

    private @Nullable String check(Observation observation) {
        return oracle.observe(observation).map(Violation::toString).orElse(null);
    }
}
