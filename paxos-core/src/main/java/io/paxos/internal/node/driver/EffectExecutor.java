// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver;

import io.paxos.internal.message.Message;
import io.paxos.internal.message.Message.Heartbeat;
import io.paxos.internal.message.Message.RefusalReason;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.protocol.Effects;
import io.paxos.internal.protocol.Event;
import io.paxos.internal.protocol.Notice;
import io.paxos.internal.protocol.Replica;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.SessionId;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Passes events to the core, a {@link Replica}, and executes the resulting effects in a safe order. A message that
 * depends on a write, such as a vote, waits until that write and all earlier ones are forced. The core's messages to
 * itself follow the same rule and return as events. So a leader's own vote counts only when it is durable.
 *
 * <p>Used only by the driver's thread.
 */
public final class EffectExecutor {

    /** Receives each step of the core before its effects are executed. A property of the simulator may implement it. */
    public interface StepObserver {
        void onStep(MemberId member, Event event, Effects effects);
    }

    private final Replica replica;
    private final MemberId self;
    private final FrameSender outbox;
    private final DriverTime time;
    private final DiskMonitor disk;
    private final ForcedMark mark;
    private final DriverPorts ports;
    private final WorkerPorts workers;
    private final StepObserver observer;

    private final ReleaseQueue releaseQueue = new ReleaseQueue();
    private final ArrayDeque<Message> messagesToSelf = new ArrayDeque<>(1);
    private Consumer<NodeId> forwardListener = hop -> {};
    private IntSupplier featureLevelSource = () -> 0;
    private int featureLevel;
    private @Nullable EffectRouter owner;
    private boolean stopped;

    EffectExecutor(
            Replica replica,
            MemberId self,
            FrameSender outbox,
            DriverTime time,
            DiskMonitor disk,
            ForcedMark mark,
            DriverPorts ports,
            WorkerPorts workers) {
        this.replica = replica;
        this.self = self;
        this.outbox = outbox;
        this.time = time;
        this.disk = disk;
        this.mark = mark;
        this.ports = ports;
        this.workers = workers;
        this.observer = ports.stepObserver();
    }

    /** Sets the receiver of the callbacks, whose parts need this object. Call it before the first step. */
    void setOwner(EffectRouter receiver) {
        owner = receiver;
    }

    private EffectRouter owner() {
        return Objects.requireNonNull(owner);
    }

    /** Sets the listener for the receiver of each {@link Message.Forward}. */
    public void setForwardListener(Consumer<NodeId> listener) {
        forwardListener = listener;
    }

    /** Sets the source of the feature level for a leader's batches. It is asked before each step. */
    public void setFeatureLevelSource(IntSupplier source) {
        featureLevelSource = source;
    }

    /** Returns whether a leader's next batch has the level of the new formats. */
    public boolean proposesNewFormats() {
        return featureLevelSource.getAsInt() != 0;
    }

    /** Processes the event, and then the core's messages to itself. */
    public void stepAndDrain(Event event) {
        step(event);
        deliverToSelf();
    }

    /** Processes only the event. Does nothing if the node has stopped. */
    void step(Event event) {
        List<Notice> notices = execute(event);
        for (int i = 0; i < notices.size(); i++) {
            owner().onNotice(notices.get(i));
        }
    }

    /**
     * Passes commands of one session to the core.
     *
     * @return the reason if the core refused them at once, without sending them; otherwise null
     */
    public @Nullable RefusalReason submit(SessionId session, List<Command> commands) {
        RefusalReason refusal = null;
        List<Notice> notices = execute(new Event.CommandsSubmitted(commands));
        for (int i = 0; i < notices.size(); i++) {
            if (notices.get(i) instanceof Notice.CommandsRefused refused
                    && refused.session().equals(session)) {
                refusal = refused.reason();
            } else {
                owner().onNotice(notices.get(i));
            }
        }
        return refusal;
    }

    /** Refuses commands as the core would, without passing them to it. */
    public void refuse(List<Command> commands, RefusalReason reason) {
        Notice.CommandsRefused.ofAll(commands, reason).forEach(owner()::onNotice);
    }

    /** Steps the core and executes its effects, except for the notices, which it returns. */
    private List<Notice> execute(Event event) {
        if (stopped) {
            return List.of();
        }
        if (time.hasCommitTime()) { // The clock is read after the arrival of every command that this step can propose.
            var _ = replica.step(new Event.TimestampIs(time.clock().timestampMicros()));
        }
        int level = featureLevelSource.getAsInt();
        if (level != featureLevel) {
            featureLevel = level;
            var _ = replica.step(new Event.FeatureLevelIs(level));
        }
        Effects effects = replica.step(event);
        observer.onStep(self, event, effects);
        if (!effects.writes().isEmpty()) {
            write(effects.writes());
        }
        // Indexed loops avoid allocating an iterator for each list of each step.
        for (int i = 0; i < effects.sendNow().size(); i++) {
            Effects.Envelope envelope = effects.sendNow().get(i);
            if (envelope.message() instanceof Heartbeat heartbeat) {
                owner().onHeartbeatSent(heartbeat);
            } else if (envelope.message() instanceof Message.Forward forward) {
                forwardListener.accept(envelope.to());
                envelope = new Effects.Envelope(envelope.to(), time.addTime(forward));
            }
            dispatch(envelope);
        }
        if (!effects.sendAfterWrites().isEmpty()) {
            releaseQueue.hold(effects.sendAfterWrites());
            releaseHeld();
        }
        if (!effects.chosen().isEmpty()) {
            owner().onChosen(effects.chosen());
        }
        return effects.notices();
    }

    public void deliverToSelf() {
        for (Message message = messagesToSelf.pollFirst(); message != null; message = messagesToSelf.pollFirst()) {
            step(new Event.MessageArrived(self, message));
        }
    }

    private void write(List<DurableRecord> records) {
        long sequence = releaseQueue.nextWrite();
        for (int i = 0; i < records.size(); i++) {
            if (records.get(i) instanceof DurableRecord.FoundingAdopted adopted) {
                outbox.onFoundingWrite(adopted.founding(), sequence);
                owner().onAdopting(adopted.founding());
            } else if (records.get(i) instanceof DurableRecord.KnownChosen known) {
                mark.onWrite(sequence, known);
            }
        }
        disk.onWrite(sequence, records);
        workers.append(sequence, records);
    }

    /** Releases the messages that waited for writes up to this sequence number. */
    void onForced(long writeSequence) {
        releaseQueue.forced(writeSequence);
        disk.forced(writeSequence);
        mark.onForced(writeSequence);
        outbox.onForced(writeSequence);
        releaseHeld();
        deliverToSelf();
    }

    private void releaseHeld() {
        for (List<Effects.Envelope> released = releaseQueue.poll(); released != null; released = releaseQueue.poll()) {
            for (int i = 0; i < released.size(); i++) {
                dispatch(released.get(i));
            }
        }
    }

    private void dispatch(Effects.Envelope envelope) {
        if (envelope.to().equals(self.node())) {
            messagesToSelf.addLast(envelope.message());
        } else {
            outbox.send(envelope.to(), envelope.message());
        }
    }

    /** Stops the node because it runs on a copied or restored directory. */
    public void stopAsCopy(String reason) {
        if (!stopped) {
            workers.markAsCopy();
            stop(reason);
        }
    }

    /** Stops the node because continuing would be unsafe. */
    void stop(String reason) {
        if (!stopped) {
            stopped = true;
            ports.mustStop(reason);
        }
    }

    /** Stops the node because a write has not ended. */
    void stopForStalledDisk(String reason) {
        if (!stopped) {
            stopped = true;
            ports.onDiskStalled(reason);
        }
    }

    /** Ignores all further events, without reporting a failure. */
    void close() {
        stopped = true;
    }

    public boolean isStopped() {
        return stopped;
    }
}
