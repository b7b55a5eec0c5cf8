// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.state;

import io.paxos.internal.node.driver.DriverPorts;
import io.paxos.internal.node.driver.WorkerPorts;
import io.paxos.internal.node.driver.state.ComparisonRound.Ruling;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Knows which members serve their states, and carries out what the {@link ComparisonRule} demands of this one.
 * <pre>
 *   serving ── outvoted, yields, or starts on a marked directory ──▶ withholding ── a comparison agrees ──▶ serving
 *   any ── a majority has another log, digest or result ──▶ stopping
 * </pre>
 *
 * <p>Each finding is marked in the directory before it takes effect, so a restart does not end it. Used only by the
 * driver's thread.
 */
public final class StateStanding {
    private static final String WITHHOLDS = "votes, but answers nothing from its state";

    private final NodeId self;
    private final DriverPorts ports;
    private final WorkerPorts workers;
    private final DivergenceRules rules;

    /** The other members whose last answer has stated that they withhold their states. */
    private final Set<NodeId> withholdingPeers = new TreeSet<>();

    private @Nullable String reasonToWithhold;
    private @Nullable String reasonToStop;

    /** The last ruling that this process has marked in the directory. */
    private @Nullable Ruling marked;

    public StateStanding(NodeId self, DriverPorts ports, WorkerPorts workers, DivergenceRules rules) {
        this.self = self;
        this.ports = ports;
        this.workers = workers;
        this.rules = rules;
    }

    /** Sets whether this process continues the finding of an earlier one. Call it before the first iteration. */
    void setEarlierFinding(boolean isContinued) {
        reasonToWithhold = isContinued
                ? "this member " + WITHHOLDS + ": that state differed before the restart, and no comparison with the"
                        + " same release has agreed since. " + Divergence.REPAIR
                : null;
    }

    boolean serves(NodeId member) {
        return member.equals(self) ? !isWithheld() : !withholdingPeers.contains(member);
    }

    void onPeerAnswered(NodeId peer, boolean withholds) {
        if (withholds) {
            withholdingPeers.add(peer);
        } else {
            withholdingPeers.remove(peer);
        }
    }

    /** Carries out the ruling about this member's state at the slot. */
    void carryOut(Ruling ruling, long slot) {
        if (reasonToStop != null) {
            return;
        }
        switch (ruling) {
            case Ruling.Undecided _ -> {}
            case Ruling.Serve _ -> resume();
            case Ruling.Stop stop -> stop(stop.divergence().reasonToStop(stop.voters(), rules.remedy()));
            case Ruling.Outvoted outvoted ->
                withhold(
                        outvoted,
                        workers::markAsDiverged,
                        "at slot " + slot + ", " + outvoted.majority() + " agree on another encoded state. Equal states"
                                + " must have equal bytes in some order, or equal digests");
            case Ruling.Yield yielded ->
                withhold(
                        yielded,
                        workers::markAsDisputed,
                        "the " + (yielded.subject() == StateDifference.Subject.DIGEST ? "digests" : "results")
                                + " differ at slot " + slot + ", and no majority agrees. " + yielded.keeper()
                                + " keeps serving");
        }
    }

    private void withhold(Ruling ruling, Runnable mark, String finding) {
        if (!ruling.equals(marked)) {
            mark.run();
            marked = ruling;
            reasonToWithhold = "this member " + WITHHOLDS + ": " + finding + ". " + Divergence.REPAIR;
            ports.onStateWithheld(reasonToWithhold);
        }
    }

    private void resume() {
        if (isWithheld()) {
            workers.clearDivergenceMarks();
            marked = null;
            reasonToWithhold = null;
            ports.onStateServedAgain();
        }
    }

    /** The stop waits for the next iteration, so that the other members still get this one's hashes. */
    void stop(String reason) {
        if (reasonToStop == null) {
            workers.markAsDiverged();
            reasonToStop = reason;
        }
    }

    /** Returns why the driver must stop in its next iteration, or null. */
    public @Nullable String reasonToStop() {
        return reasonToStop;
    }

    /** Returns why this member withholds its state, or null. */
    public @Nullable String reasonToWithhold() {
        return reasonToWithhold;
    }

    public boolean isWithheld() {
        return reasonToWithhold != null;
    }

    /** Returns the comparison of the hashes that the members exchange every 256 slots. */
    public HashComparison newHashComparison(MemberId member, Runnable onDigestsDiffer) {
        return new HashComparison(
                member,
                rules,
                this::serves,
                divergence -> {
                    ports.onDiverged(divergence);
                    if (divergence.subject() == Divergence.Subject.DIGEST) {
                        onDigestsDiffer.run();
                    }
                },
                this::stop);
    }
}
