// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol;

import io.paxos.internal.message.Message;
import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.protocol.Effects.Envelope;
import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.List;

/** Collects the {@link Effects} of one step from the protocol roles, and provides the time of the step. */
public final class EffectsBuilder {

    private final long nowMillis;
    private List<DurableRecord> writes = List.of();
    private List<Envelope> sendNow = List.of();
    private List<Envelope> sendAfterWrites = List.of();
    private List<Proposal> chosen = List.of();
    private List<Notice> notices = List.of();

    public EffectsBuilder(long nowMillis) {
        this.nowMillis = nowMillis;
    }

    public long nowMillis() {
        return nowMillis;
    }

    /** Returns the list, or a new mutable one if it is still empty. Most lists stay empty and cost no allocation. */
    private static <T> List<T> mutable(List<T> list) {
        return list.isEmpty() ? new ArrayList<>(2) : list;
    }

    public void write(DurableRecord write) {
        writes = mutable(writes);
        writes.add(write);
    }

    public boolean hasWrites() {
        return !writes.isEmpty();
    }

    /** Sends a message that reveals no promise or vote of this acceptor. */
    public void sendNow(NodeId to, Message message) {
        sendNow = mutable(sendNow);
        sendNow.add(new Envelope(to, message));
    }

    /**
     * Sends a message once all writes so far are durable. Use it for a message that reveals a promise or a vote, or
     * that is addressed to this replica.
     */
    public void sendAfterWrites(NodeId to, Message message) {
        sendAfterWrites = mutable(sendAfterWrites);
        sendAfterWrites.add(new Envelope(to, message));
    }

    public void chosen(Proposal proposal) {
        chosen = mutable(chosen);
        chosen.add(proposal);
    }

    /** Returns the slots that this step has added to the known-chosen prefix so far. */
    public List<Proposal> chosen() {
        return chosen;
    }

    public void notice(Notice notice) {
        notices = mutable(notices);
        notices.add(notice);
    }

    public Effects toEffects() {
        return new Effects(writes, sendNow, sendAfterWrites, chosen, notices);
    }
}
