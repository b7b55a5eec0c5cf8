// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.state;

import io.paxos.internal.message.Message.SnapshotOrder;
import io.paxos.internal.message.Message.SnapshotPiece;
import io.paxos.internal.message.Message.SnapshotRequest;
import io.paxos.internal.model.Founding;
import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.model.Value;
import io.paxos.internal.node.apply.MemberTable;
import io.paxos.internal.node.apply.SnapshotReadRequest;
import io.paxos.internal.node.driver.ApplyFeed;
import io.paxos.internal.node.driver.FrameSender;
import io.paxos.internal.node.driver.PauseAwareClock;
import io.paxos.internal.node.driver.read.RetainedLog;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Answers the requests of other members for a snapshot, and keeps the snapshot that one of them is fetching.
 *
 * <p>Not thread-safe. Call the public methods during an iteration of the driver.
 */
public final class SnapshotProvider {
    private final PauseAwareClock clock;
    private final FrameSender outbox;
    private final ApplyFeed feed;
    private final RetainedLog log;
    private final SnapshotPorts files;
    private final SnapshotSchedule schedule;
    private final StatePolicy policy;
    private final SnapshotServer server;
    private final int pieceBytes;

    private BooleanSupplier isWithheld = () -> false;
    private SnapshotId heldSnapshot = SnapshotId.NONE;
    private @Nullable Founding founding;
    private @Nullable MemberTable memberTable;

    SnapshotProvider(
            PauseAwareClock clock,
            FrameSender outbox,
            ApplyFeed feed,
            RetainedLog log,
            SnapshotPorts files,
            SnapshotSchedule schedule,
            StatePolicy policy,
            SnapshotOptions options) {
        this.clock = clock;
        this.outbox = outbox;
        this.feed = feed;
        this.log = log;
        this.files = files;
        this.schedule = schedule;
        this.policy = policy;
        this.server = new SnapshotServer(options.pieceBytesMax());
        this.pieceBytes = options.pieceBytes();
    }

    /** Sets when this member passes its state to no other. Call it before the first iteration. */
    public void refuseWhile(BooleanSupplier withholdsState) {
        isWithheld = withholdsState;
    }

    void setFounding(Founding adopted) {
        founding = adopted;
    }

    /** Answers a request, or starts a read for it. Returns false if it is dropped, so that its sender must retry. */
    public boolean onRequest(MemberId from, SnapshotRequest request) {
        if (isWithheld.getAsBoolean() && !from.isWitness()) {
            outbox.send(from.node(), SnapshotServer.noSnapshot(request.nonce()));
            return true;
        }
        if (policy.takeRequest(from.node(), request)) {
            return true;
        }
        if (from.isWitness()) {
            serveWitness(from.node(), request);
            return true;
        }
        return beginRead(from.node(), request);
    }

    private boolean beginRead(NodeId from, SnapshotRequest request) {
        if (request.wanted().isNone() && founding != null && request.offset() <= feed.applied()) {
            policy.onSnapshotWanted(request, clock.iterationMillis());
        }
        SnapshotReadRequest read = server.beginRead(from, request);
        if (read != null) {
            files.readPiece(read);
        }
        return read != null;
    }

    /** Records the members as of the applied state, which a witness needs instead of a snapshot. */
    public void onMembersApplied(MemberTable table) {
        memberTable = table;
    }

    /** Sends a snapshot without a state, at the slot that the witness names. So it misses no log that this node has. */
    private void serveWitness(NodeId from, SnapshotRequest request) {
        long slot =
                request.wanted().isNone() ? request.offset() : request.wanted().slot();
        SnapshotPiece piece = SnapshotServer.noSnapshot(request.nonce());
        if (founding != null && memberTable != null && slot >= 1 && slot <= feed.applied()) {
            piece = Objects.requireNonNullElse(files.readWitnessPiece(founding, slot, memberTable, request), piece);
        }
        outbox.send(from, piece);
    }

    public void onOrder(NodeId from, SnapshotOrder order) {
        if (isWithheld.getAsBoolean()) {
            outbox.send(from, SnapshotServer.noSnapshot(order.nonce()));
            return;
        }
        boolean canServe = founding != null && feed.applied() >= Math.max(1, Math.max(order.slot(), log.floor()));
        if (!policy.takeOrder(from, order, canServe, clock.iterationMillis())) {
            beginRead(from, new SnapshotRequest(order.nonce(), SnapshotId.NONE, 0, pieceBytes));
        }
    }

    /**
     * Sends a piece that was read for another member.
     *
     * @param id the snapshot, or {@link SnapshotId#NONE} if it does not exist
     */
    public void onPieceRead(SnapshotReadRequest read, SnapshotId id, Value piece) {
        SnapshotServer.Answer answer = server.finishRead(read, id, piece);
        if (answer != null) {
            if (!id.isNone()) {
                schedule.onPieceSent(id, clock.iterationMillis());
                retainServed();
                policy.onSnapshotUsed(clock.iterationMillis());
            }
            outbox.send(answer.to(), answer.piece());
        }
    }

    /** Records that another member reads the log from the given slot. */
    public void onCatchUpRead(long first) {
        policy.onLogRead(first, clock.iterationMillis());
    }

    /** Retains the snapshot that a member is fetching, even if newer ones replace it. */
    void retainServed() {
        SnapshotId now = schedule.held(clock.iterationMillis());
        if (!now.equals(heldSnapshot)) {
            heldSnapshot = now;
            files.hold(now);
        }
    }

    boolean holdsSnapshot() {
        return !heldSnapshot.isNone();
    }
}
