// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.link;

import io.paxos.internal.host.link.BackgroundBudget.Rank;
import io.paxos.internal.message.Claim;
import io.paxos.internal.node.driver.Driver;
import io.paxos.internal.node.driver.TickPort;
import io.paxos.internal.node.work.NodeTicks;
import io.paxos.internal.protocol.ElectionNeed;
import io.paxos.internal.protocol.HostView;
import io.paxos.model.NodeId;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Connects one start of a replica to its host's beats and election permits. Thread-safe.
 */
public final class ReplicaPresence implements NodeTicks {
    /** One heartbeat. */
    private static final int IDLE_TICKS = 5;

    private final int group;
    private final Supplier<List<NodeId>> leaderOrder;
    private final HostBeats beats;
    private final BackgroundBudget budget;
    private final Runnable onChange = this::onChange;
    private final Runnable onPermit = this::onPermit;
    private volatile Runnable wake = () -> {};
    private volatile boolean isViewStale = true;
    private volatile boolean hasNewPermit;

    // Guarded by this object.
    private HostView.Load load = HostView.Load.LIGHT;
    private Claim claim = Claim.NONE;
    private List<NodeId> peers = List.of();
    private @Nullable Rank queuedAs;
    private boolean holdsPermit;
    private long missedTicks;
    private boolean isRunning;
    private boolean hasEnded;

    /**
     * @param leaderOrder returns the current {@link HostView#leaderOrder}, and must not block. Voters that kept the
     *     orders of their starts could each leave an election to the other
     */
    public ReplicaPresence(int group, Supplier<List<NodeId>> leaderOrder, HostBeats beats, BackgroundBudget budget) {
        this.group = group;
        this.leaderOrder = leaderOrder;
        this.beats = beats;
        this.budget = budget;
    }

    /** Sets the action that requests an iteration. It must not block. */
    public void wakeWith(Runnable action) {
        wake = action;
    }

    private void onChange() {
        isViewStale = true;
        wake.run();
    }

    private void onPermit() {
        hasNewPermit = true;
        wake.run();
    }

    /** Returns whether a view or a permit waits for the next iteration. */
    public synchronized boolean hasInputs() {
        return isViewStale || hasNewPermit || !load.equals(beats.load());
    }

    @Override
    public synchronized void beforeIteration(Driver driver) {
        missedTicks = 0;
        if (isViewStale || !load.equals(beats.load())) {
            isViewStale = false;
            HostView view = beats.view(group, driver.tickPort().otherVoters(), leaderOrder.get());
            load = view.load();
            driver.tickPort().setView(view);
        }
        if (hasNewPermit) {
            hasNewPermit = false;
            holdsPermit = true;
            driver.tickPort().permitElection();
        }
    }

    @Override
    public synchronized void afterIteration(Driver driver) {
        if (!hasEnded) {
            TickPort tickPort = driver.tickPort();
            publish(tickPort.claim(), tickPort.otherVoters());
            if (!isRunning) {
                isRunning = true;
                beats.setRunning(group, tickPort.incarnation());
            }
            queue(tickPort.electionNeed(), tickPort.isRequested());
        }
    }

    @Override
    public synchronized int ticksToWait() {
        return claim.state() == Claim.State.IDLE ? IDLE_TICKS : 1;
    }

    private void publish(Claim next, List<NodeId> voters) {
        boolean hasOtherPeers = !voters.equals(peers);
        if (hasOtherPeers || !next.equals(claim)) {
            claim = next;
            peers = voters;
            beats.publish(group, next, voters, onChange);
        }
        if (hasOtherPeers) {
            isViewStale = true;
        }
    }

    private void queue(ElectionNeed need, boolean isRequested) {
        Rank rank = switch (need) {
            case NONE, RUNNING -> null;
            case WAITING -> isRequested ? Rank.REQUESTED : Rank.ORDINARY;
            case WAITING_WITHOUT_QUORUM -> Rank.WITHOUT_QUORUM;
        };
        if (holdsPermit ? need != ElectionNeed.RUNNING : rank != queuedAs) {
            budget.release(onPermit);
            hasNewPermit = false;
            holdsPermit = false;
            queuedAs = rank;
            if (rank != null) {
                budget.request(group, onPermit, rank);
            }
        }
    }

    /** Counts ticks in which the core should run. A core that hangs loses its claim until its next iteration. */
    public synchronized void onTicksDue(int count, long missedTicksMax) {
        missedTicks += count;
        if (missedTicks > missedTicksMax) {
            withdraw();
        }
    }

    @Override
    public synchronized void end() {
        hasEnded = true;
        withdraw();
    }

    private void withdraw() {
        if (isRunning) {
            isRunning = false;
            beats.setRunning(group, null);
        }
        publish(Claim.NONE, List.of());
        queue(ElectionNeed.NONE, false);
    }
}
