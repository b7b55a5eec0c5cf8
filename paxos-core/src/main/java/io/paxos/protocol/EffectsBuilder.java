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

    /** Returns the list, or a new mutable one if it is still empty. Most lists stay empty and cost no allocation. */
    private static <T> List<T> mutable(List<T> list) {
        return list.isEmpty() ? new ArrayList<>(2) : list;
    }

    void write(DurableRecord write) {
        writes = mutable(writes);
        writes.add(write);
    }

    boolean hasWrites() {
        return !writes.isEmpty();
    }

    /** Sends a message that reveals no promise or vote of this acceptor. */
    void sendNow(NodeId to, Message message) {
        sendNow = mutable(sendNow);
        sendNow.add(new Envelope(to, message));
    }

    /**
     * Sends a message once all writes so far are durable. Use it for a message that reveals a promise or a vote, or
     * that is addressed to this replica.
     */
    void sendAfterWrites(NodeId to, Message message) {
        sendAfterWrites = mutable(sendAfterWrites);
        sendAfterWrites.add(new Envelope(to, message));
    }

    void chosen(Proposal proposal) {
        chosen = mutable(chosen);
        chosen.add(proposal);
    }

    /** Returns the slots that this step has added to the known-chosen prefix so far. */
    List<Proposal> chosen() {
        return chosen;
    }

    void notice(Notice notice) {
        notices = mutable(notices);
        notices.add(notice);
    }

    Effects toEffects() {
        return new Effects(writes, sendNow, sendAfterWrites, chosen, notices);
    }
}
