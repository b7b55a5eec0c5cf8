// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.fault;

import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Batch;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.simulation.client.OperationPayload;
import io.paxos.internal.simulation.trace.TraceEvent;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;

/** The log that a simulated cluster has chosen, against which restored clusters are checked. */
public final class OldCluster {

    private final TreeMap<Long, Proposal> chosen = new TreeMap<>();
    private long lastOperation;

    public void observe(TraceEvent event) {
        if (event instanceof TraceEvent.Chosen value) {
            chosen.putIfAbsent(value.proposal().slot(), value.proposal());
        } else if (event instanceof TraceEvent.ClientInvoked invoked) {
            lastOperation = Math.max(lastOperation, invoked.operation());
        }
    }

    long lastOperation() {
        return lastOperation;
    }

    long lastSlot() {
        return chosen.isEmpty() ? 0 : chosen.lastKey();
    }

    /** Returns the chosen values up to a slot. */
    public List<Proposal> logUpTo(long slot) {
        return List.copyOf(chosen.headMap(slot, true).values());
    }

    /** Returns whether a value was chosen in the slot at this ballot or a lower one. */
    boolean isChosenBy(long slot, Ballot ballot) {
        Proposal value = chosen.get(slot);
        return value != null && !value.ballot().isAbove(ballot);
    }

    /**
     * Returns the commands of all sessions, in log order. A client moves an operation to a new session only after it
     * has learned that the first attempt failed. That may not hold after a restore, so such repetitions are left out.
     */
    List<Command> sessionCommands() {
        List<Command> commands = new ArrayList<>();
        Set<Long> operations = new HashSet<>();
        for (Proposal each : chosen.values()) {
            Batch.decode(each.value()).commands().stream()
                    .filter(command -> !command.session().isNone())
                    .filter(command -> command.kind() != Command.Kind.COMMAND
                            || operations.add(OperationPayload.operationOf(command.payload())))
                    .forEach(commands::add);
        }
        return commands;
    }
}
