// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.trace;

import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.DurableState;
import io.paxos.internal.model.Proposal;

/**
 * An order-sensitive 64-bit hash of a run. It avoids the hash codes of enums and records, which can differ between
 * JVMs.
 */
@SuppressWarnings("EnumOrdinal") // fingerprints are compared only within one library version
public final class Fingerprint {

    private static final long PRIME = 0x9E3779B97F4A7C15L;

    private long hash = 0x243F6A8885A308D3L;

    /** Creates an empty fingerprint. */
    public Fingerprint() {}

    /** Adds a number. */
    public Fingerprint add(long number) {
        long mixed = (hash ^ number) * PRIME;
        hash = mixed ^ (mixed >>> 29);
        return this;
    }

    /** Adds a string. */
    public Fingerprint add(String text) {
        return add(text.hashCode()).add(text.length());
    }

    Fingerprint add(Ballot ballot) {
        return add(ballot.round()).add(ballot.owner().node().number());
    }

    /** Adds the slot, ballot and value of a proposal. */
    public Fingerprint add(Proposal proposal) {
        return add(proposal.slot())
                .add(proposal.ballot())
                .add(proposal.value().checksum())
                .add(proposal.value().length());
    }

    void add(TraceEvent event) {
        add(event.kind().ordinal()).add(event.atMicros());
        switch (event) {
            case TraceEvent.MessageSent sent -> {
                add(sent.id()).add(sent.from().number()).add(sent.to().number()).add(sent.bytes());
                add(sent.message().getClass().getSimpleName());
            }
            case TraceEvent.MessageDelivered delivered -> add(delivered.id());
            case TraceEvent.MessageDropped dropped ->
                add(dropped.id()).add(dropped.loss().ordinal());
            case TraceEvent.Forced forced ->
                add(forced.member().incarnation().bits()).add(forced.records().size());
            case TraceEvent.Applied applied -> add(applied.node().number()).add(applied.chain());
            case TraceEvent.Executed executed ->
                add(executed.node().number()).add(executed.operation()).add(executed.resultChecksum());
            case TraceEvent.Chosen chosen -> add(chosen.proposal());
            case TraceEvent.Started started -> add(started.remembered());
            case TraceEvent.LeaderChanged changed ->
                add(changed.node().number()).add(changed.leader());
            case TraceEvent.Measured measured ->
                add(measured.node().number()).add(measured.inboxBytes()).add(measured.submittedBytes());
            case TraceEvent.ClientInvoked invoked ->
                add(invoked.operation())
                        .add(invoked.client())
                        .add(invoked.node().number());
            case TraceEvent.ClientAnswered answered ->
                add(answered.operation())
                        .add(answered.answer().ordinal())
                        .add(answered.node().number());
            default -> add(event.toString());
        }
    }

    private void add(DurableState state) {
        add(state.self().incarnation().bits()).add(state.boot()).add(state.promised());
        add(state.knownChosen());
        for (Proposal vote : state.votes()) {
            add(vote);
        }
    }

    /** Returns the hash of everything added so far. */
    public long value() {
        return hash;
    }
}
