// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.internal.journal.MemoryStorage;
import io.paxos.internal.message.Message;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.transport.AgeLedger;
import io.paxos.internal.transport.DirectoryAge;
import io.paxos.internal.transport.LedgerCopyCheck;
import io.paxos.message.Frame;
import io.paxos.model.ClusterId;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;

class InProcessCopyCheckTest {
    private static final MemberId COPY = new MemberId(new NodeId(1), new Incarnation(0xa1));
    private static final MemberId PEER = new MemberId(new NodeId(2), new Incarnation(0xb2));

    private final InProcessNetwork network = new InProcessNetwork();
    private final List<CopyRefusal.Why> refusals = new ArrayList<>();

    /** The peer begins this handshake. If it accepted the copy's later age, the copy would pass every later check. */
    @Test
    void aCopyThatRunsFirstIsRefusedBeforeItsAgeReplacesTheEvidence() throws IOException {
        var ageOfOriginal = new DirectoryAge(2, 22, 1);
        var ofPeer = new AgeLedger(new MemoryStorage(), PEER, 1, 11, Assertions::fail);
        ofPeer.onAnnounced(COPY, ageOfOriginal);
        var ofCopy = new AgeLedger(new MemoryStorage(), COPY, 3, 33, Assertions::fail);
        ofCopy.onSending(new Message.Prepare(new Ballot(1, COPY), 1, 1));
        ofCopy.store();

        try (Transport copy = network.transport(COPY.node());
                Transport peer = network.transport(PEER.node())) {
            copy.useCopyCheck(new LedgerCopyCheck(ofCopy));
            copy.start(new Introduction(new ClusterId("shop"), COPY, 3), new Transport.Receiver() {
                @Override
                public void receive(Frame frame) {}

                @Override
                public void refusedAsCopy(CopyRefusal refusal) {
                    refusals.add(refusal.why());
                }
            });
            peer.useCopyCheck(new LedgerCopyCheck(ofPeer));
            peer.start(new Introduction(new ClusterId("shop"), PEER, 1), _ -> {});
        }

        assertEquals(ageOfOriginal, ofPeer.lastSeenOf(COPY));
        assertEquals(List.of(CopyRefusal.Why.LATER_AGE), refusals);
    }
}
