// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.comparison;

import io.paxos.internal.model.Ballot;
import io.paxos.internal.node.figures.FigureValues;
import io.paxos.internal.node.figures.FigureWindows;
import io.paxos.internal.simulation.property.Judges;
import io.paxos.internal.simulation.property.Property;
import io.paxos.internal.simulation.report.Figures;
import io.paxos.internal.simulation.trace.TraceEvent;
import io.paxos.internal.simulation.world.RegionMap;
import io.paxos.internal.simulation.world.VirtualTimeScheduler;
import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Computes the {@link Figures} of a {@link ProtocolComparison}, overall and per region. The meter checks nothing, and
 * implements {@link Property} only to receive events.
 */
final class ComparisonMeter implements Property {

    private final VirtualTimeScheduler scheduler;
    private final RegionMap regions;
    private final long windowMicros;

    /** One entry per region, followed by one for the whole cluster. */
    private final List<FigureWindows> windows = new ArrayList<>();

    private final List<FigureValues> atEnd = new ArrayList<>();
    private boolean measuring;
    private long startMicros;
    private long submitted;
    private long failed;
    private long elections;
    private Ballot lastElected = Ballot.NONE;
    private @Nullable NodeId firstLeader;

    ComparisonMeter(VirtualTimeScheduler scheduler, ProtocolComparison comparison, RegionMap regions) {
        this.scheduler = scheduler;
        this.regions = regions;
        this.windowMicros = 1_000 * comparison.windowMillis();
        for (int i = 0; i <= comparison.regions().names().size(); i++) {
            windows.add(FigureWindows.unbounded(comparison.windowMillis()));
        }
    }

    /** Returns the winner of the latest election, or null. */
    @Nullable
    NodeId leader() {
        return lastElected.isNone() ? null : lastElected.owner().node();
    }

    void start() {
        measuring = true;
        startMicros = scheduler.nowMicros();
        firstLeader = leader();
    }

    void stop() {
        measuring = false;
        for (FigureWindows each : windows) {
            each.advanceTo(elapsedMicros());
            // Omit a time window that begins at this instant. No command has had time to fail or wait in it, so it
            // would count as available.
            atEnd.add(each.figuresBetween(0, (elapsedMicros() + windowMicros - 1) / windowMicros));
        }
    }

    /** Counts the start of a command, and returns the receiver of its result. */
    LongConsumer begin(NodeId node) {
        long beganMicros = elapsedMicros();
        submitted++;
        count(node, each -> each.recordStarts(beganMicros, 1));
        return result -> {
            if (result == ComparedNode.FAILED) {
                failed++;
                count(node, each -> each.recordFailures(elapsedMicros(), 1));
            } else {
                count(node, each -> each.recordSuccesses(elapsedMicros(), elapsedMicros() - beganMicros, 1));
            }
        };
    }

    void proposed(NodeId proposer, boolean isRefused) {
        proposed(proposer);
        if (isRefused) {
            rejected(proposer);
        }
    }

    private void proposed(NodeId proposer) {
        if (measuring) {
            count(proposer, each -> each.recordProposals(elapsedMicros(), 1));
        }
    }

    private void rejected(NodeId proposer) {
        if (measuring) {
            count(proposer, each -> each.recordRejections(elapsedMicros(), 1));
        }
    }

    private void count(NodeId node, Consumer<FigureWindows> update) {
        update.accept(windows.get(regions.indexOf(node)));
        update.accept(windows.get(windows.size() - 1));
    }

    private long elapsedMicros() {
        return scheduler.nowMicros() - startMicros;
    }

    @Override
    public Set<TraceEvent.Kind> watches() {
        return EnumSet.of(
                TraceEvent.Kind.MESSAGE_DELIVERED, TraceEvent.Kind.MESSAGE_SENT, TraceEvent.Kind.LEADER_CHANGED);
    }

    @Override
    public @Nullable String observe(TraceEvent event) {
        if (event instanceof TraceEvent.MessageDelivered delivered && FigureWindows.isProposal(delivered.message())) {
            proposed(delivered.from());
        } else if (event instanceof TraceEvent.MessageSent sent && FigureWindows.isRejection(sent.message())) {
            rejected(sent.to());
        } else if (event instanceof TraceEvent.LeaderChanged changed
                && changed.leadsHere()
                && changed.leader().isAbove(lastElected)) {
            lastElected = changed.leader();
            elections += measuring ? 1 : 0;
        }
        return null;
    }

    ComparisonResult result(PaxosVariant variant, Judges.@Nullable Violation violation) {
        List<Figures> figures = new ArrayList<>();
        for (int i = 0; i < windows.size(); i++) {
            // Latency includes answers that arrived after stop(). Otherwise a protocol that starves a client would
            // appear faster.
            FigureValues all = windows.get(i).overallFigures();
            FigureValues measured = atEnd.get(i);
            figures.add(new Figures(
                    all.consensusLatencyMillisP50(),
                    all.consensusLatencyMillisP99(),
                    measured.proposalRejectionRate(),
                    measured.throughputPerSecond(),
                    measured.availabilityPercent()));
        }
        Figures overall = figures.remove(figures.size() - 1);
        return new ComparisonResult(variant, overall, figures, submitted, failed, firstLeader, elections, violation);
    }
}
