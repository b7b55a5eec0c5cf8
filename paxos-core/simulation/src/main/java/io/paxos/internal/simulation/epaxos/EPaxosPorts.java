// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.epaxos;

/**
 * The clock, network, disk and state machine of an {@link EPaxosReplica}. Messages and executions must wait until all
 * earlier writes are durable. These methods must not call back into the replica.
 */
public interface EPaxosPorts {

    long nowMicros();

    void write(InstanceId id, Instance instance);

    /** Sends a message, possibly to this replica. */
    void send(int to, EPaxosMessage message);

    /** Executes a command. After a restart, the replica executes all commands again. */
    void execute(long operation, boolean isShared);

    /** Counts a proposal from another replica. A further dependency counts as a refusal. */
    void countProposal(int proposer, boolean isRefused);
}
