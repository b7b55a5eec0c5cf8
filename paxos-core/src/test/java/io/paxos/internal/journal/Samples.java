// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.journal;

import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Batch;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.model.Founding;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.Value;
import io.paxos.model.ClusterId;
import io.paxos.model.FoundingId;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.QuorumSystem;
import io.paxos.model.SessionId;
import java.util.List;

/** Sample identities and records for member A of a three-node cluster. */
final class Samples {

    static final ClusterId CLUSTER = new ClusterId("sample-cluster");
    static final MemberId A = member(1, 0xa1a1a1a1a1a1a1a1L);
    static final MemberId B = member(2, 0xb2b2b2b2b2b2b2b2L);
    static final MemberId C = member(3, 0xc3c3c3c3c3c3c3c3L);
    static final Founding FOUNDING = new Founding(
            new FoundingId(0x0102030405060708L, 0x090a0b0c0d0e0f10L),
            new Membership(1, List.of(A, B, C), List.of(), new QuorumSystem.Majority(), 64));

    private Samples() {}

    static MemberId member(int node, long incarnation) {
        return new MemberId(new NodeId(node), new Incarnation(incarnation));
    }

    static Ballot ballot(long round, MemberId owner) {
        return new Ballot(round, owner);
    }

    /** Returns a batch of one command with the given timestamp. The payload depends on the timestamp. */
    static Value value(long timeMillis, int payloadBytes) {
        byte[] payload = new byte[payloadBytes];
        for (int i = 0; i < payloadBytes; i++) {
            payload[i] = (byte) (timeMillis * 31 + i);
        }
        Command command = new Command(Command.Kind.COMMAND, new SessionId(7, 7), 1, timeMillis, 0, payload);
        return new Batch(0, timeMillis, 0, List.of(command)).encode();
    }

    static Proposal proposal(long slot, Ballot ballot, Value value) {
        return new Proposal(slot, ballot, value);
    }

    static DurableRecord accepted(long slot, Ballot ballot, Value value) {
        return new DurableRecord.Accepted(proposal(slot, ballot, value));
    }

    static DurableRecord chosen(long slot, Ballot ballot, Value value) {
        return new DurableRecord.Chosen(proposal(slot, ballot, value));
    }

    static DurableRecord promised(Ballot ballot, long attempt) {
        return new DurableRecord.Promised(ballot, attempt);
    }

    static DurableRecord knownChosen(long slot) {
        return new DurableRecord.KnownChosen(slot);
    }

    static List<DurableRecord> founding() {
        return List.of(new DurableRecord.FoundingAdopted(FOUNDING), new DurableRecord.FoundingActivated(FOUNDING.id()));
    }
}
