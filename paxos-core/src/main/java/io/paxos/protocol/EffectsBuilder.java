// SPDX-License-Identifier: Apache-2.0
package io.paxos.protocol;

import io.paxos.message.Message;
import io.paxos.model.DurableRecord;
import io.paxos.model.NodeId;
import io.paxos.model.Proposal;
import io.paxos.protocol.Effects.Envelope;
import java.util.ArrayList;
import java.util.List;

/** Collects the {@link Effects} of one step from the protocol roles, and provides the time of the step. */
final class EffectsBuilder {

    private final long nowMillis;
    private List<DurableRecord> writes = List.of();
    private List<Envelope> sendNow = List.of();
    private List<Envelope> sendAfterWrites = List.of();
    private List<Proposal> chosen = List.of();
    private List<Notice> notices = List.of();

    EffectsBuilder(long nowMillis) {
        this.nowMillis = nowMillis;
    }

    long nowMillis() {
        return nowMillis;
    }

    /** Allocates a list on first use. Most lists stay empty or hold one element per peer. */
    private static <T> List<T> open(List<T> part) {
        return part.isEmpty() ? new ArrayList<>(2) : part;
    }

    void write(DurableRecord write) {
        writes = open(writes);
        writes.add(write);
    }

    boolean hasWrites() {
        return !writes.isEmpty();
    }

    /** Sends a message that reveals no promise or vote of this acceptor. */
    void sendNow(NodeId to, Message message) {
        sendNow = open(sendNow);
        sendNow.add(new Envelope(to, message));
    }

    /** Sends a message that reveals a promise or a vote, or that is addressed to this replica. */
    void sendAfterWrites(NodeId to, Message message) {
        sendAfterWrites = open(sendAfterWrites);
        sendAfterWrites.add(new Envelope(to, message));
    }

    void chosen(Proposal proposal) {
        chosen = open(chosen);
        chosen.add(proposal);
    }

    void notice(Notice notice) {
        notices = open(notices);
        notices.add(notice);
    }

    Effects toEffects() {
        return new Effects(writes, sendNow, sendAfterWrites, chosen, notices);
    }
}
