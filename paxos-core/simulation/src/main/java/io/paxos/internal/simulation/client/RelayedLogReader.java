// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.client;

import io.paxos.LogTrimmedException;
import io.paxos.internal.host.placement.GroupRecord;
import io.paxos.internal.host.relay.ReaderSession;
import io.paxos.internal.host.relay.ReplicaCall;
import io.paxos.internal.model.HoldName;
import io.paxos.internal.node.work.ReplicaReader.Page;
import io.paxos.internal.simulation.host.RelayedClients;
import io.paxos.internal.simulation.host.SimulatedCallException;
import io.paxos.internal.simulation.host.SimulatedHostProcess;
import io.paxos.internal.simulation.world.SimulatedCluster;
import io.paxos.model.NodeId;
import io.paxos.model.Position;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A consumer that reads and holds a group's log through any host, with the production {@link ReaderSession}. It checks
 * {@code ReadersSeeTheLog}, and supplies the facts for {@code HoldsReachAllReplicas}.
 */
public final class RelayedLogReader extends PagedReader {
    private static final HoldName NAME = new HoldName("relayed-reader");
    private static final long WAIT_MILLIS_MAX = 1_000;
    private static final long RETRY_MICROS = 50_000;
    private static final int CHANGES_HOST_ONE_IN = 32;
    private static final int ASKS_FOR_BOUND_ONE_IN = 12;

    private final RelayedClients relays;
    private final long pauseMicrosMax;
    private final int rewindOneIn;

    private @Nullable Attachment attachment;

    private Runnable cancelRead = () -> {};

    RelayedLogReader(SimulatedCluster cluster, RelayedClients relays, LogChecks checks) {
        super(cluster, checks, NAME, cluster.scheduler().independentRandom("relayed reader of " + cluster.name()));
        this.relays = relays;
        this.pauseMicrosMax = 100_000L << random.nextInt(5);
        this.rewindOneIn = 4 << random.nextInt(4);
        this.holdOneIn = random.nextBoolean() ? 0 : 2 << random.nextInt(4);
    }

    @Override
    void start() {
        stepAfter(random.nextLong(1, pauseMicrosMax));
    }

    @Override
    void stop() {
        super.stop();
        cancelRead.run();
    }

    @Override
    boolean isDone() {
        return super.isDone() || !relays.hasUsableHost();
    }

    /** Returns the reader's session, which ends with its host. */
    private @Nullable Attachment attach(boolean changesHost) {
        Attachment current = attachment;
        if (current == null || changesHost || !relays.isUsable(current.host)) {
            if (current != null) {
                current.session.forgetHolds();
            }
            SimulatedHostProcess host = relays.drawHost(random);
            attachment = host == null ? null : new Attachment(host);
        }
        return attachment;
    }

    @Override
    void step() {
        Attachment current = attach(relays.hasFaults() && random.nextInt(CHANGES_HOST_ONE_IN) == 0);
        if (current == null) {
            stepAfter(RETRY_MICROS);
        } else if (!isFinishing() && random.nextInt(ASKS_FOR_BOUND_ONE_IN) == 0) {
            moveToBound(current);
        } else {
            if (!isFinishing() && from.slot() > 1 && random.nextInt(rewindOneIn) == 0) {
                from = new Position(random.nextLong(1, from.slot()), random.nextInt(2));
            }
            Position requested = from;
            cancelRead = current.session.read(
                    requested,
                    current.nowMillis() + (isFinishing() ? 0 : random.nextLong(WAIT_MILLIS_MAX)),
                    unlessAbandoned(page -> onPage(current, requested, page)),
                    unlessAbandoned(this::onFailure));
        }
    }

    private void moveToBound(Attachment current) {
        if (random.nextBoolean()) {
            current.session.first(unlessAbandoned(this::continueFrom), unlessAbandoned(this::onFailure));
            return;
        }
        Position known = from;
        Consumer<Position> onEnd = end -> {
            if (end.compareTo(known) < 0) {
                checks.reportWrongPage("the log ends at " + end + ", but " + this + " has reached " + known);
            }
            continueFrom(end);
        };
        current.call(NodeId.NONE, ReplicaCall.end(), unlessAbandoned(onEnd), unlessAbandoned(this::onFailure));
    }

    private void onPage(Attachment current, Position requested, Page page) {
        checks.checkEntries(current.host.id(), requested, page.entries(), page.next());
        if (holdOneIn > 0 && random.nextInt(holdOneIn) == 0) {
            if (random.nextInt(4) == 0) {
                current.release();
            } else {
                current.hold(page.next());
            }
        }
        continueFrom(page.next());
    }

    private void continueFrom(Position next) {
        from = next;
        stepAfter(isFinishing() ? 1 : random.nextLong(1, pauseMicrosMax));
    }

    private void onFailure(Throwable thrown) {
        if (thrown instanceof LogTrimmedException trimmed) {
            continueFrom(trimmed.first());
        } else {
            stepAfter(RETRY_MICROS);
        }
    }

    // ---- holds ----

    /** Sets the hold at the position, if a host can relay that. */
    public void hold(Position position) {
        Attachment current = attach(false);
        if (current != null) {
            current.hold(position);
        }
    }

    /** Releases the hold. If no host can relay that, the operator releases it at each replica. */
    @Override
    void releaseHold() {
        Attachment current = attach(false);
        if (current != null) {
            current.release();
        } else {
            cluster.nodes().forEach(node -> checks.release(node, NAME));
        }
    }

    /** Returns whether the reader's session has an acknowledged hold, which it must bring to all replicas. */
    boolean hasHold() {
        return attachment != null && attachment.hasHold && relays.isUsable(attachment.host);
    }

    /** Returns the running replicas that lack the acknowledged hold. */
    public List<NodeId> replicasWithoutHold() {
        GroupRecord group = attachment == null || !hasHold() ? null : attachment.group();
        return group == null
                ? List.of()
                : group.fullReplicas().stream()
                        .filter(host -> cluster.node(host).isUp()
                                && !checks.promisesOf(cluster.node(host)).hasAcknowledged(NAME))
                        .toList();
    }

    /** The reader's session on one process of a host. */
    private final class Attachment implements ReaderSession.Port {
        private final SimulatedHostProcess host;
        private final ReaderSession session = new ReaderSession(this);
        private long releases;
        private boolean hasHold;

        Attachment(SimulatedHostProcess host) {
            this.host = host;
        }

        void hold(Position position) {
            long releasesBefore = releases;
            session.hold(NAME, position, missed -> hasHold |= releases == releasesBefore, thrown -> {});
        }

        void release() {
            releases++;
            hasHold = false;
            session.release(NAME, missed -> {}, thrown -> {});
        }

        @Override
        public @Nullable GroupRecord group() {
            return relays.recordIn(host.placement());
        }

        @Override
        public boolean isOfEarlierLog() {
            GroupRecord group = group();
            return group != null && relays.isOtherLog(group.log());
        }

        @Override
        public boolean isReachable(NodeId other) {
            return host.core().isReachable(other);
        }

        @Override
        public long nowMillis() {
            return host.relayThread().nowMillis();
        }

        @Override
        public long timeoutMillis() {
            return 4 * cluster.config().electionTimeoutMaxMillis();
        }

        /** The tasks of an ended host run too, so that its last read fails. */
        @Override
        public Runnable schedule(long delayMillis, Runnable task) {
            boolean[] isCancelled = {false};
            cluster.scheduler().after(1_000 * delayMillis, () -> {
                if (host.hasEnded()) {
                    session.forgetHolds();
                }
                if (!isCancelled[0]) {
                    task.run();
                }
            });
            return () -> isCancelled[0] = true;
        }

        @Override
        public <T> Runnable call(
                NodeId replica, ReplicaCall<T> call, Consumer<T> onAnswer, Consumer<Throwable> onFailure) {
            return relays.call(host, replica, call, timeoutMillis(), onAnswer, onFailure);
        }

        @Override
        public boolean canRetry(Throwable failure) {
            return failure instanceof SimulatedCallException failed && failed.canRetry();
        }

        @Override
        public RuntimeException trimmed(Position position, long firstSlot, List<NodeId> nodes, List<NodeId> unchecked) {
            if (firstSlot <= position.slot()) {
                checks.reportWrongPage(position + " counts as trimmed, but a log begins at slot " + firstSlot);
            }
            return new LogTrimmedException(position, firstSlot, nodes, unchecked);
        }
    }
}
