// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.epaxos;

/**
 * What the replicas agree on in one instance.
 *
 * @param operation the number of the command, or 0 if a recovery has dropped it
 * @param dependencies shared instances
 */
public record Proposal(long operation, InstanceSet dependencies) {

    static Proposal noOp(int replicas) {
        return new Proposal(0, InstanceSet.empty(replicas));
    }

    public boolean isNoOp() {
        return operation == 0;
    }

    Proposal withDependencies(InstanceSet more) {
        return new Proposal(operation, dependencies.union(more));
    }
}
