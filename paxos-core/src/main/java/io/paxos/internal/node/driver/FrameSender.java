// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver;

import io.paxos.internal.message.Message;
import io.paxos.internal.message.Message.DurableProgress;
import io.paxos.internal.message.MessageFrame;
import io.paxos.internal.model.DurableState;
import io.paxos.internal.model.Founding;
import io.paxos.internal.node.driver.state.SnapshotStatus;
import io.paxos.model.FoundingId;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Wraps messages in frames and sends them. A frame carries this member's id, its boot number (the count of its starts),
 * and the id of the {@link Founding} that identifies its cluster. The founding's id is included only once it is
 * durable, because a crash could otherwise make the member forget it.
 *
 * <p>Used only by the driver's thread.
 */
public final class FrameSender {

    private final MemberId self;
    private final long boot;
    private final DriverPorts ports;

    private @Nullable Founding founding;
    private @Nullable Founding pendingFounding;
    private long foundingWriteSequence;
    private @Nullable Supplier<SnapshotStatus> snapshotStatusSource;

    FrameSender(DurableState recovered, DriverPorts ports) {
        this.self = recovered.self();
        this.boot = recovered.boot();
        this.founding = recovered.founding();
        this.ports = ports;
    }

    public void send(NodeId to, Message message) {
        Founding durable = founding;
        FoundingId id = durable == null ? FoundingId.NONE : durable.id();
        ports.send(to, new MessageFrame(id, 0, self, boot, withSnapshotProgress(message)));
    }

    /** Sets the source of the snapshot progress, which the core cannot put into a {@link DurableProgress} itself. */
    void setSnapshotStatusSource(Supplier<SnapshotStatus> status) {
        snapshotStatusSource = status;
    }

    private Message withSnapshotProgress(Message message) {
        if (message instanceof DurableProgress progress && snapshotStatusSource != null) {
            SnapshotStatus status = snapshotStatusSource.get();
            return new DurableProgress(
                    progress.knownChosen(),
                    progress.featureLevel(),
                    progress.promised(),
                    status.fetchedBytes(),
                    status.fetching().bytes());
        }
        return message;
    }

    /** Records the write that stores the founding on disk. */
    void onFoundingWrite(Founding adopted, long writeSequence) {
        pendingFounding = adopted;
        foundingWriteSequence = writeSequence;
    }

    /** Starts using the founding once its write is durable. */
    void onForced(long writeSequence) {
        if (pendingFounding != null && writeSequence >= foundingWriteSequence) {
            founding = pendingFounding;
            pendingFounding = null;
        }
    }

    /** The founding that this member holds durably, or null. */
    public @Nullable Founding founding() {
        return founding;
    }
}
