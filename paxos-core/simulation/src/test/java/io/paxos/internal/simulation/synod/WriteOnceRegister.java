// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.synod;

import io.paxos.internal.model.Membership;
import io.paxos.internal.model.Value;
import io.paxos.model.MemberId;

/**
 * One member's view of a replicated write-once register. The first proposal that a quorum accepts sets the value. All
 * other callers learn that value.
 * <pre>{@code
 *   Effects effects = register.propose(value);     // force effects.writes(), send the messages, and
 *   effects = register.onMessage(from, message);   // carry out the effects of whatever arrives, until
 *   register.outcome()                             // is Written; if it stays Open for long, propose again
 * }</pre>
 *
 * <p>{@link #propose} and {@link #read} may be repeated at any time. Each call starts a new attempt and never changes a
 * chosen value. Concurrent attempts can preempt each other indefinitely, so wait a random time before retrying.
 *
 * <p>Not thread-safe. After an exception from {@link #onMessage}, the register must not be used again.
 */
public final class WriteOnceRegister {

    private Member member;

    /**
     * Creates a member's register, for a first start or after a crash.
     *
     * @param self one of the group's voters
     * @param group the voters and the quorum system
     * @param durableState the last of the {@link Effects#writes} that was forced, or {@link Memory#BLANK} if none was
     */
    public WriteOnceRegister(MemberId self, Membership group, Memory durableState) {
        this.member = Member.start(self, group, durableState);
    }

    /** Tries to write the value. Another value may be chosen instead. */
    public Effects propose(Value value) {
        return advance(member.begin(value));
    }

    /**
     * Reads the register, and completes any unfinished write that it finds. The outcome is {@link Outcome.Empty} only
     * if the register was empty at some moment between this call and the answer.
     */
    public Effects read() {
        return advance(member.begin(null));
    }

    /**
     * Processes a message.
     *
     * @throws IllegalStateException if two different values are reported as chosen, which is a protocol violation
     */
    public Effects onMessage(MemberId from, SynodMessage message) {
        return advance(member.onMessage(from, message));
    }

    private Effects advance(Step<Member> step) {
        member = step.next();
        return step.effects();
    }

    /** Returns the current outcome of the last {@link #propose} or {@link #read}. */
    public Outcome outcome() {
        Value chosen = member.chosen();
        if (chosen != null) {
            return new Outcome.Written(chosen);
        }
        boolean empty = member.proposer().phase() == Proposer.Phase.FOUND_EMPTY;
        return empty ? new Outcome.Empty() : new Outcome.Open();
    }

    /** This member's knowledge of the register. */
    public sealed interface Outcome {

        /** No result yet. A proposed value may still be chosen. */
        record Open() implements Outcome {}

        /** A read found that nothing was written. */
        record Empty() implements Outcome {}

        /** The register holds this value permanently. */
        record Written(Value value) implements Outcome {}
    }
}
