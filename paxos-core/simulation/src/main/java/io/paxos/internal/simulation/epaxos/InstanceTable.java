// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.epaxos;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The instances that one replica knows. Each change is also written to its disk. */
final class InstanceTable {

    private final EPaxosPorts ports;
    private final Instance unknown;
    private final Map<InstanceId, Instance> instances = new HashMap<>();

    /** The known instances, with the earlier ones of their coordinators. */
    private InstanceSet shared;

    private InstanceSet unshared;

    InstanceTable(int replicas, EPaxosPorts ports, Map<InstanceId, Instance> durable) {
        this.ports = ports;
        this.unknown = new Instance(Instance.Phase.UNKNOWN, 0, 0, Proposal.noOp(replicas), null);
        this.shared = InstanceSet.empty(replicas);
        this.unshared = shared;
        durable.forEach(this::remember);
    }

    Instance get(InstanceId id) {
        return instances.getOrDefault(id, unknown);
    }

    void put(InstanceId id, Instance instance) {
        remember(id, instance);
        ports.write(id, instance);
    }

    private void remember(InstanceId id, Instance instance) {
        instances.put(id, instance);
        if (id.isShared()) {
            shared = shared.with(id);
        } else {
            unshared = unshared.with(id);
        }
    }

    InstanceSet known(boolean isShared) {
        return isShared ? shared : unshared;
    }

    InstanceSet conflictsOf(InstanceId id) {
        return id.isShared() ? shared : unknown.proposal().dependencies();
    }

    /**
     * Returns the <em>rivals</em> of a proposal: the conflicting instances that neither depend on it nor are among its
     * dependencies. If both were committed like that, they would have no order.
     */
    List<InstanceId> rivalsOf(InstanceId id, Proposal proposal) {
        return conflictsOf(id).without(proposal.dependencies(), true).stream()
                .filter(other -> !other.equals(id) && ignores(other, id))
                .toList();
    }

    /** Returns whether an instance may be committed with a command, but without this dependency. */
    boolean ignores(InstanceId other, InstanceId dependency) {
        Instance instance = get(other);
        Proposal proposal = instance.isCommitted() ? instance.proposal() : instance.original();
        return proposal != null
                && !proposal.isNoOp()
                && !proposal.dependencies().contains(dependency);
    }

    /** Extends a set of committed instances as far as this replica knows. */
    InstanceSet extendCommitted(InstanceSet committed, boolean isShared) {
        InstanceSet extended = committed;
        for (int coordinator = 0; coordinator < committed.highest().size(); coordinator++) {
            while (get(extended.next(isShared, coordinator)).isCommitted()) {
                extended = extended.with(extended.next(isShared, coordinator));
            }
        }
        return extended;
    }
}
