// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.epaxos;

import java.util.List;

/** The messages between {@link EPaxosReplica}s. */
public sealed interface EPaxosMessage {

    /** The assumed size of a message on the wire. */
    int BYTES = 140;

    /** A request within one ballot of an instance. Only a higher promise refuses it. */
    sealed interface Request extends EPaxosMessage {

        InstanceId id();

        int ballot();
    }

    /** The answer to a {@link Request}. */
    sealed interface Answer extends EPaxosMessage {

        InstanceId id();

        int ballot();
    }

    /** The coordinator's first proposal. Its ballot is 0. */
    record PreAccept(InstanceId id, int ballot, Proposal proposal) implements Request {}

    /** Carries the first proposal, with the further dependencies that the sender knows. */
    record PreAccepted(InstanceId id, int ballot, Proposal proposal) implements Answer {}

    /** Asks for a vote, as in phase 2 of Paxos. */
    record Accept(InstanceId id, int ballot, Proposal proposal) implements Request {}

    /** Confirms a vote. */
    record Accepted(InstanceId id, int ballot) implements Answer {}

    /** Asks for a promise, as in phase 1 of Paxos. */
    record Recover(InstanceId id, int ballot) implements Request {}

    /** Confirms a promise, and carries the sender's state. */
    record Promise(InstanceId id, int ballot, Instance state) implements Answer {}

    /** Asks for the rivals of the coordinator's first proposal. See {@link InstanceTable#rivalsOf}. */
    record Validate(InstanceId id, int ballot, Proposal proposal) implements Request {}

    /** Lists the rivals that the sender knows, and tells whether one of them is committed. */
    record Rivals(InstanceId id, int ballot, List<InstanceId> rivals, boolean isOneCommitted) implements Answer {}

    /** Answers a request whose ballot is below the sender's promise. */
    record Refused(InstanceId id, int promised) implements EPaxosMessage {}

    /** Announces more supporters than a fast quorum can omit. No rival of this instance can then have had one. */
    record WidelySupported(InstanceId id) implements EPaxosMessage {}

    /** Announces the decision of an instance. */
    record Commit(InstanceId id, Proposal proposal) implements EPaxosMessage {}

    /** Asks for the commits outside a set that the sender already has. */
    record FetchCommits(boolean isShared, InstanceSet committed) implements EPaxosMessage {}
}
