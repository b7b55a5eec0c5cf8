// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.comparison;

import io.paxos.internal.model.Membership;
import io.paxos.internal.model.Value;
import io.paxos.internal.protocol.ProtocolLimits;
import io.paxos.internal.simulation.synod.Effects;
import io.paxos.internal.simulation.synod.Effects.Envelope;
import io.paxos.internal.simulation.synod.FastMember;
import io.paxos.internal.simulation.synod.Step;
import io.paxos.internal.simulation.synod.SynodMessage;
import io.paxos.internal.simulation.synod.SynodMessage.Accept;
import io.paxos.internal.simulation.synod.SynodMessage.Accepted;
import io.paxos.internal.simulation.synod.SynodMessage.Prepare;
import io.paxos.internal.simulation.synod.SynodMessage.Rejected;
import io.paxos.model.MemberId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * A log without a leader. Each slot is one instance of Basic or Fast Paxos, and slots count from 0.
 *
 * <p>A node proposes its waiting commands as one batch, in the slot after the highest that it has seen. If another
 * value wins the slot, the commands wait for the next one. A proposer that meets a higher ballot lets that ballot
 * finish. After a random timeout without activity, any node completes a slot with a classic (two-phase) ballot.
 */
public final class SynodLog {

    private static final int OWN_SLOTS_MAX = ProtocolLimits.DEFAULT.inFlightSlotsMax();
    private static final int PAGE_SLOTS_MAX = 1_024;
    private static final int BACKOFF_DOUBLINGS_MAX = 2;
    private static final Value NO_COMMANDS = batchOf(List.of());

    private final MemberId self;
    private final Membership group;
    private final boolean fast;
    private final long timeoutMicros;
    private final SynodPorts ports;
    private final SplittableRandom random;
    private final TreeMap<Integer, SlotInstance> undecidedSlots = new TreeMap<>();
    private final TreeMap<Integer, Value> chosen = new TreeMap<>();
    private final TreeMap<Integer, Value> ownBatches = new TreeMap<>();
    private final List<Long> waitingOperations = new ArrayList<>();
    private int nextSlotToApply;
    private int nextSlot;
    private long nextFetchMicros;

    /**
     * An undecided slot. Both variants use a {@link FastMember}, which runs Basic Paxos if no node proposes at the fast
     * ballot.
     */
    private static final class SlotInstance {
        FastMember member;
        long deadlineMicros;
        int timeouts;

        SlotInstance(FastMember member) {
            this.member = member;
        }
    }

    /**
     * @param fast whether proposals begin with the fast ballot
     * @param timeoutMicros the shortest wait for the answers of one phase
     */
    public SynodLog(
            MemberId self,
            Membership group,
            boolean fast,
            long timeoutMicros,
            SynodPorts ports,
            SplittableRandom random) {
        this.self = self;
        this.group = group;
        this.fast = fast;
        this.timeoutMicros = timeoutMicros;
        this.ports = ports;
        this.random = random;
    }

    /** Encodes the numbers of operations as a value. */
    public static Value batchOf(List<Long> operations) {
        ByteBuffer bytes = ByteBuffer.allocate(Long.BYTES * operations.size());
        operations.forEach(bytes::putLong);
        return Value.of(bytes.array());
    }

    /** Decodes a value of {@link #batchOf}. */
    public static List<Long> operationsOf(Value batch) {
        List<Long> operations = new ArrayList<>();
        ByteBuffer bytes = batch.buffer();
        while (bytes.hasRemaining()) {
            operations.add(bytes.getLong());
        }
        return operations;
    }

    /** Restores the durable prefix of the log. Call it before any other method. */
    public void restore(List<Value> prefix) {
        prefix.forEach(value -> chosen.put(nextSlotToApply++, value));
        nextSlot = nextSlotToApply;
    }

    /** Proposes an operation until it is chosen. */
    public void submit(long operation) {
        waitingOperations.add(operation);
        proposeWaiting();
    }

    /** Processes a message, which may be late, duplicated or reordered. */
    public void receive(MemberId from, SlotMessage message) {
        if (message instanceof SlotMessage.InSlot inSlot) {
            onSynodMessage(from, inSlot.slot(), inSlot.message());
        } else if (message instanceof SlotMessage.FetchSlots fetch) {
            sendChosen(from, fetch.firstSlot(), PAGE_SLOTS_MAX);
        } else if (message instanceof SlotMessage.ChosenSlots page) {
            for (int i = 0; i < page.values().size(); i++) {
                learn(page.firstSlot() + i, page.values().get(i));
            }
            if (page.values().size() == PAGE_SLOTS_MAX) {
                ports.send(from, new SlotMessage.FetchSlots(nextSlotToApply));
            }
        }
        proposeWaiting();
    }

    /** Retries stalled slots. If the log has not grown recently, also asks a random member for chosen values. */
    public void tick() {
        for (int slot = nextSlotToApply;
                slot
                        < Math.min(
                                nextSlot,
                                nextSlotToApply + OWN_SLOTS_MAX * group.voters().size());
                slot++) {
            if (!chosen.containsKey(slot) && ports.nowMicros() >= instance(slot).deadlineMicros) {
                instance(slot).timeouts++;
                beginClassicBallot(slot);
            }
        }
        if (ports.nowMicros() >= nextFetchMicros) {
            nextFetchMicros = ports.nowMicros() + timeoutMicros / 2;
            ports.send(
                    group.voters().get(random.nextInt(group.voters().size())),
                    new SlotMessage.FetchSlots(nextSlotToApply));
        }
    }

    private void proposeWaiting() {
        if (waitingOperations.isEmpty() || ownBatches.size() >= OWN_SLOTS_MAX) {
            return;
        }
        int slot = nextSlot;
        Value batch = batchOf(waitingOperations);
        waitingOperations.clear();
        ownBatches.put(slot, batch);
        if (fast) {
            execute(slot, instance(slot).member.propose(batch));
        } else {
            beginClassicBallot(slot);
        }
    }

    private void beginClassicBallot(int slot) {
        execute(slot, instance(slot).member.recover(ownBatches.getOrDefault(slot, NO_COMMANDS)));
    }

    private void onSynodMessage(MemberId from, int slot, SynodMessage message) {
        boolean isProposal = !from.equals(self) && (message instanceof Prepare || message instanceof Accept);
        if (chosen.containsKey(slot)) {
            if (isProposal) {
                ports.countProposal(from, true);
                sendChosen(from, slot, 1);
            }
            return;
        }
        Step<FastMember> step = instance(slot).member.onMessage(from, message);
        if (isProposal) {
            ports.countProposal(
                    from,
                    step.effects().sendAfterWrites().stream().anyMatch(answer -> refuses(answer.message(), message)));
        }
        execute(slot, step);
        if (step.next().needsRecovery()) {
            beginClassicBallot(slot);
        }
    }

    /** A fast vote for another value is a refusal too. */
    private static boolean refuses(SynodMessage answer, SynodMessage request) {
        return answer instanceof Rejected
                || (answer instanceof Accepted vote
                        && request instanceof Accept accept
                        && !vote.value().equals(accept.value()));
    }

    private void sendChosen(MemberId to, int firstSlot, int slotsMax) {
        List<Value> values = new ArrayList<>();
        for (int slot = firstSlot; values.size() < slotsMax && chosen.containsKey(slot); slot++) {
            values.add(chosen.get(slot));
        }
        if (!values.isEmpty()) {
            ports.send(to, new SlotMessage.ChosenSlots(firstSlot, values));
        }
    }

    private SlotInstance instance(int slot) {
        SlotInstance instance = undecidedSlots.get(slot);
        if (instance == null) {
            instance = new SlotInstance(FastMember.start(self, group, ports.read(slot)));
            undecidedSlots.put(slot, instance);
            nextSlot = Math.max(nextSlot, slot + 1);
            resetDeadline(slot, instance);
        }
        return instance;
    }

    /** A node without a batch in the slot waits twice as long, so that the proposer retries first. */
    private void resetDeadline(int slot, SlotInstance instance) {
        long jitterMicrosMax = (timeoutMicros / 2) << Math.min(instance.timeouts, BACKOFF_DOUBLINGS_MAX);
        instance.deadlineMicros = ports.nowMicros()
                + (ownBatches.containsKey(slot) ? 1 : 2) * timeoutMicros
                + random.nextLong(jitterMicrosMax);
    }

    private void execute(int slot, Step<FastMember> step) {
        SlotInstance instance = instance(slot);
        instance.member = step.next();
        Effects effects = step.effects();
        if (!effects.writes().isEmpty()) {
            resetDeadline(slot, instance);
        }
        effects.writes().forEach(memory -> ports.write(slot, memory));
        for (Envelope envelope : effects.sendNow()) {
            ports.send(envelope.to(), new SlotMessage.InSlot(slot, envelope.message()));
        }
        for (Envelope envelope : effects.sendAfterWrites()) {
            ports.sendAfterWrites(envelope.to(), new SlotMessage.InSlot(slot, envelope.message()));
        }
        Value value = step.next().classic().chosen();
        if (value != null) {
            learn(slot, value);
        }
    }

    private void learn(int slot, Value value) {
        if (chosen.putIfAbsent(slot, value) != null) {
            return;
        }
        undecidedSlots.remove(slot);
        nextSlot = Math.max(nextSlot, slot + 1);
        Value ownBatch = ownBatches.remove(slot);
        if (ownBatch != null && !ownBatch.equals(value)) {
            waitingOperations.addAll(operationsOf(ownBatch));
        }
        for (Value next = chosen.get(nextSlotToApply); next != null; next = chosen.get(nextSlotToApply)) {
            ports.apply(nextSlotToApply++, next);
            nextFetchMicros = ports.nowMicros() + timeoutMicros / 2;
        }
    }
}
