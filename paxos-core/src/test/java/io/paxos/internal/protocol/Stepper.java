// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol;

import io.paxos.internal.message.Message;
import io.paxos.internal.message.Message.Accept;
import io.paxos.internal.message.Message.Accepted;
import io.paxos.internal.message.Message.Canvass;
import io.paxos.internal.message.Message.CanvassReply;
import io.paxos.internal.message.Message.Prepare;
import io.paxos.internal.message.Message.Promise;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.DurableState;
import io.paxos.internal.model.FoundingPlan;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.SlotRange;
import io.paxos.internal.protocol.Effects.Envelope;
import io.paxos.internal.protocol.Event.CommandsSubmitted;
import io.paxos.internal.protocol.Event.MessageArrived;
import io.paxos.internal.protocol.Event.TimeIsNow;
import io.paxos.model.MemberId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Steps one replica under test control. Its messages to itself wait until {@link #force} simulates a journal force. */
public final class Stepper {

    static final long SEED = 20_261_121;

    public final Replica replica;
    private final MemberId self;
    private final List<Message> toItself = new ArrayList<>();
    private long nowMillis;
    private @Nullable Message asked;

    Stepper(DurableState remembered, FoundingPlan plan, ProtocolLimits limits, long seed) {
        this.self = remembered.self();
        this.replica = new Replica(
                remembered, plan, Given.FOUNDING, Timing.DEFAULT, limits, LeaseTerms.OFF, seed, StartMode.FOUND);
    }

    static Stepper leased(Given.Memory memory, LeaseTerms terms) {
        return new Stepper(memory.state(), ProtocolLimits.DEFAULT, terms);
    }

    public static Stepper of(Given.Memory memory) {
        return of(memory, ProtocolLimits.DEFAULT);
    }

    private Stepper(DurableState state, ProtocolLimits limits, LeaseTerms terms) {
        io.paxos.internal.model.Founding founding = state.founding();
        if (founding == null) {
            throw new IllegalArgumentException("no founding remembered");
        }
        this.self = state.self();
        this.replica = new Replica(
                state,
                Given.plan(founding.membership()),
                Given.FOUNDING,
                Timing.DEFAULT,
                limits,
                terms,
                SEED,
                StartMode.FOUND);
    }

    public static Stepper of(Given.Memory memory, ProtocolLimits limits) {
        DurableState state = memory.state();
        io.paxos.internal.model.Founding founding = state.founding();
        if (founding == null) {
            throw new IllegalArgumentException("no founding remembered");
        }
        return new Stepper(state, Given.plan(founding.membership()), limits, SEED);
    }

    public Effects step(Event event) {
        Effects effects = replica.step(event);
        for (Envelope each : effects.sendAfterWrites()) {
            if (each.to().equals(self.node())) {
                toItself.add(each.message());
            } else if (each.message() instanceof Prepare) {
                asked = each.message();
            }
        }
        for (Envelope each : effects.sendNow()) {
            if (each.message() instanceof Canvass || each.message() instanceof Accept) {
                asked = each.message();
            }
        }
        return effects;
    }

    /** Returns a positive answer to the last canvass, prepare or accept, or null if the replica has sent none. */
    @Nullable
    Message agreement() {
        if (asked instanceof Canvass canvass) {
            return new CanvassReply(canvass.nonce(), true, Ballot.NONE, Ballot.NONE, 0);
        }
        if (asked instanceof Prepare prepare) {
            return nothing(prepare);
        }
        if (asked instanceof Accept accept) {
            Ballot ballot = accept.proposal().ballot();
            return new Accepted(ballot, Given.slot(accept.proposal().slot()), ballot, 0);
        }
        return null;
    }

    public Effects hear(MemberId from, Message message) {
        return step(new MessageArrived(from, message));
    }

    public Effects at(long nowMillis) {
        this.nowMillis = nowMillis;
        return step(new TimeIsNow(nowMillis));
    }

    public Effects later(long millis) {
        return at(nowMillis + millis);
    }

    public long nowMillis() {
        return nowMillis;
    }

    public Effects submit(Command... commands) {
        return step(new CommandsSubmitted(List.of(commands)));
    }

    /** Returns the replica's undelivered messages to itself. */
    public List<Message> toItself() {
        return List.copyOf(toItself);
    }

    /** Simulates a force by delivering the replica's messages to itself. Returns the effects of the last one. */
    public Effects force() {
        Effects last = Effects.NONE;
        while (!toItself.isEmpty()) {
            last = hear(self, toItself.remove(0));
        }
        return last;
    }

    /** Advances time until the replica sends a canvass, and returns it. */
    public Canvass canvass() {
        at(nowMillis);
        for (int i = 0; i < 200; i++) {
            for (Envelope each : later(50).sendNow()) {
                if (each.message() instanceof Canvass canvass) {
                    return canvass;
                }
            }
        }
        throw new AssertionError("it never canvassed");
    }

    /** Lets these members grant a canvass. Returns the effects of the step that starts phase 1. */
    public Effects stand(MemberId... granting) {
        Canvass canvass = canvass();
        for (MemberId each : granting) {
            Effects effects = hear(each, new CanvassReply(canvass.nonce(), true, Ballot.NONE, Ballot.NONE, 0));
            if (!effects.writes().isEmpty()) {
                return effects;
            }
        }
        throw new AssertionError("it did not begin");
    }

    public static Prepare prepareIn(Effects effects) {
        return messageIn(effects.sendAfterWrites(), Prepare.class);
    }

    public static <M extends Message> M messageIn(List<Envelope> envelopes, Class<M> kind) {
        for (Envelope each : envelopes) {
            if (kind.isInstance(each.message())) {
                return kind.cast(each.message());
            }
        }
        throw new AssertionError("no " + kind.getSimpleName() + " in " + envelopes);
    }

    public static <M extends Message> List<M> messagesIn(List<Envelope> envelopes, Class<M> kind) {
        List<M> found = new ArrayList<>();
        for (Envelope each : envelopes) {
            if (kind.isInstance(each.message())) {
                found.add(kind.cast(each.message()));
            }
        }
        return found;
    }

    /** Returns a single-page promise without votes. */
    public static Promise nothing(Prepare prepare) {
        return report(prepare, 0);
    }

    public static Promise report(Prepare prepare, long knownChosen, Proposal... votes) {
        return report(prepare, knownChosen, List.of(votes), List.of());
    }

    static Promise report(Prepare prepare, long knownChosen, List<Proposal> votes, List<Proposal> chosen) {
        return new Promise(
                prepare.ballot(),
                prepare.attempt(),
                Given.upFrom(prepare.from()),
                0,
                knownChosen,
                votes,
                chosen,
                List.of());
    }

    /** Elects the replica with its own promise and empty promises from these members. Returns its ballot. */
    public Ballot lead(MemberId... granting) {
        Prepare prepare = prepareIn(stand(granting));
        force();
        for (MemberId each : granting) {
            hear(each, nothing(prepare));
        }
        return prepare.ballot();
    }

    /** Delivers the member's vote for these slots. */
    public Effects votes(MemberId from, Ballot ballot, SlotRange slots) {
        return hear(from, new Accepted(ballot, slots, ballot, 0));
    }

    public static List<Proposal> acceptsTo(MemberId to, Effects effects) {
        List<Proposal> proposals = new ArrayList<>();
        for (Envelope each : effects.sendNow()) {
            if (each.to().equals(to.node()) && each.message() instanceof Accept accept) {
                proposals.add(accept.proposal());
            }
        }
        return proposals;
    }
}
