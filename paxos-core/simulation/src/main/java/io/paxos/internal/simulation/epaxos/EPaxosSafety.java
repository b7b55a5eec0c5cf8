// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.epaxos;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Checks the safety of {@link EPaxosReplica}s. An instance has one committed proposal, and a command has one instance.
 * Of two shared commands, one depends on the other, and all replicas execute them in the same order.
 */
public final class EPaxosSafety {

    /** Each shared commit is compared with this many earlier ones. The check of the order covers all. */
    private static final int COMPARED_COMMITS = 64;

    private final Consumer<String> violations;
    private final Map<InstanceId, Proposal> committed = new HashMap<>();
    private final ArrayDeque<Map.Entry<InstanceId, Proposal>> recent = new ArrayDeque<>();
    private final BitSet operations = new BitSet();
    private final List<Long> order = new ArrayList<>();

    /** Creates a check that passes a description of each violation to the consumer. */
    public EPaxosSafety(Consumer<String> violations) {
        this.violations = violations;
    }

    /** Checks a commit that has become durable on some replica. */
    public void onCommit(InstanceId id, Proposal proposal) {
        Proposal earlier = committed.putIfAbsent(id, proposal);
        if (earlier != null && !earlier.equals(proposal)) {
            violations.accept(id + " is committed as " + earlier + " and as " + proposal);
        }
        if (earlier != null || proposal.isNoOp()) {
            return;
        }
        if (operations.get((int) proposal.operation())) {
            violations.accept("operation " + proposal.operation() + " is committed again in " + id);
        }
        operations.set((int) proposal.operation());
        if (id.isShared()) {
            checkDependencies(id, proposal);
        }
    }

    private void checkDependencies(InstanceId id, Proposal proposal) {
        for (Map.Entry<InstanceId, Proposal> other : recent) {
            if (!proposal.dependencies().contains(other.getKey())
                    && !other.getValue().dependencies().contains(id)) {
                violations.accept(id + " and " + other.getKey() + " conflict, but neither depends on the other");
            }
        }
        recent.add(Map.entry(id, proposal));
        if (recent.size() > COMPARED_COMMITS) {
            recent.remove();
        }
    }

    /** Checks a shared command that a replica executes after {@code index} others. */
    public void onExecute(int replica, int index, long operation) {
        if (index == order.size()) {
            order.add(operation);
        } else if (order.get(index) != operation) {
            violations.accept("the replica with index " + replica + " executes operation " + operation
                    + " where another has executed " + order.get(index));
        }
    }

    /** Returns how many commands are committed, so that a run can wait until each replica has executed them. */
    public int committedCommands() {
        return operations.cardinality();
    }
}
