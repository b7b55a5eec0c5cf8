// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.world;

import io.paxos.StateMachine;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.simulation.client.FencingTokens;
import io.paxos.internal.simulation.machine.ReferenceMachine;
import io.paxos.internal.simulation.property.Judges;
import io.paxos.internal.simulation.property.QuorumObserver;
import io.paxos.internal.simulation.trace.Trace;
import io.paxos.internal.simulation.trace.TraceEvent;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/** Passes each event of a simulation to the {@link Trace}, the {@link Judges} and the {@link QuorumObserver}. */
public final class EventRecorder {

    private final VirtualTimeScheduler scheduler;
    private final Trace trace;
    private final Judges judges;
    private final QuorumObserver observer;
    private final FencingTokens fencingTokens = new FencingTokens(this);
    private Runnable membershipListener = () -> {};
    private ObjLongConsumer<TraceEvent.Executed> executionListener = (executed, agreedTimeMillis) -> {};
    private Consumer<TraceEvent> eventListener = event -> {};
    private @Nullable ReferenceMachine reference;
    private boolean countsVotes = true;

    public EventRecorder(VirtualTimeScheduler scheduler, Trace trace, Judges judges) {
        this.scheduler = scheduler;
        this.trace = trace;
        this.judges = judges;
        this.observer = new QuorumObserver(this::onDerived);
    }

    public void record(TraceEvent event) {
        dispatch(event);
        if (countsVotes || event instanceof TraceEvent.RunBegan) {
            observer.observe(event);
        }
    }

    public void recordExecuted(TraceEvent.Executed executed, long agreedTimeMillis) {
        record(executed);
        executionListener.accept(executed, agreedTimeMillis);
    }

    /** Sets the listener that receives each execution of an operation, with its agreed time. */
    public void setExecutionListener(ObjLongConsumer<TraceEvent.Executed> listener) {
        executionListener = listener;
    }

    /** Sets the listener that receives every event after the judges. It must not change the cluster. */
    public void setEventListener(Consumer<TraceEvent> listener) {
        eventListener = listener;
    }

    /**
     * Stops deriving chosen values and membership changes from votes. A run needs this if the {@link QuorumObserver}
     * does not know its voters.
     */
    public void ignoreVotes() {
        countsVotes = false;
    }

    private void onDerived(TraceEvent event) {
        dispatch(event);
        if (event instanceof TraceEvent.MembershipChanged) {
            membershipListener.run();
        }
    }

    /**
     * Sets the listener for membership changes. The listener is called in the middle of a simulated disk write, so it
     * may only schedule work for later.
     */
    public void setMembershipListener(Runnable listener) {
        membershipListener = listener;
    }

    /** Returns the membership history that results from the chosen slots up to {@code slot}. */
    public MembershipHistory historyAsOf(long slot) {
        return observer.historyAsOf(slot);
    }

    /** Records an event that has no bearing on the count of votes, such as that of a message. */
    void dispatch(TraceEvent event) {
        trace.record(event);
        judges.observe(event);
        eventListener.accept(event);
    }

    /**
     * Mixes a number, such as a checksum, into the trace's fingerprint: the hash that shows whether two runs are equal.
     */
    public void addToFingerprint(long number) {
        trace.seal(number);
    }

    public Trace trace() {
        return trace;
    }

    /** Makes this instance the specification for all results of the run. */
    public void compareResultsWith(StateMachine machine) {
        reference = new ReferenceMachine(machine, this);
    }

    public @Nullable ReferenceMachine reference() {
        return reference;
    }

    public FencingTokens fencingTokens() {
        return fencingTokens;
    }

    public Judges judges() {
        return judges;
    }

    public boolean hasViolation() {
        return judges.violation() != null;
    }

    /** Records a violated invariant that the caller found itself, because the events do not show the violation. */
    public void reportViolation(String property, String explanation) {
        judges.report(new Judges.Violation(property, explanation, scheduler.nowMicros()));
    }
}
