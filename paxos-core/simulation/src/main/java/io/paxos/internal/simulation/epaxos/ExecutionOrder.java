// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.epaxos;

import java.util.ArrayDeque;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Executes the shared commands in the same order on every replica. A command follows its dependencies. The commands of
 * a cycle run in the order of their ids.
 *
 * <p>Of any two commands, one depends on the other. So the cycles form a chain, and need no search of the graph. The
 * next cycle is the smallest set that holds a further command, and all dependencies of its members.
 */
final class ExecutionOrder {

    private final InstanceTable table;
    private final int replicas;
    private final LongConsumer stateMachine;
    private InstanceSet executed;

    ExecutionOrder(InstanceTable table, int replicas, LongConsumer stateMachine) {
        this.table = table;
        this.replicas = replicas;
        this.stateMachine = stateMachine;
        this.executed = InstanceSet.empty(replicas);
    }

    /** Executes all commands whose direct and indirect dependencies are committed. */
    void advance() {
        for (InstanceSet next = nextCycle(); next != null; next = nextCycle()) {
            next.without(executed, true).stream()
                    .sorted()
                    .map(id -> table.get(id).proposal())
                    .filter(proposal -> !proposal.isNoOp())
                    .forEach(proposal -> stateMachine.accept(proposal.operation()));
            executed = next;
        }
    }

    /** A command depends on the earlier ones of its coordinator. So each cycle has the next command of one of them. */
    private @Nullable InstanceSet nextCycle() {
        InstanceSet smallest = null;
        for (int coordinator = 0; coordinator < replicas; coordinator++) {
            InstanceId first = executed.next(true, coordinator);
            InstanceSet closure = closureOf(first);
            if (closure != null && table.get(first).proposal().isNoOp()) {
                return closure; // It could otherwise hide the command behind it.
            }
            if (closure != null && (smallest == null || closure.size() < smallest.size())) {
                smallest = closure;
            }
        }
        return smallest;
    }

    /** Returns the executed instances, this one, and all that it reaches. Returns null if one is not committed. */
    private @Nullable InstanceSet closureOf(InstanceId first) {
        InstanceSet closure = executed.with(first);
        ArrayDeque<InstanceId> unvisited = new ArrayDeque<>();
        for (InstanceId id = first; id != null; id = unvisited.poll()) {
            Instance instance = table.get(id);
            if (!instance.isCommitted()) {
                return null;
            }
            unvisited.addAll(instance.proposal().dependencies().without(closure, true));
            closure = closure.union(instance.proposal().dependencies());
        }
        return closure;
    }
}
