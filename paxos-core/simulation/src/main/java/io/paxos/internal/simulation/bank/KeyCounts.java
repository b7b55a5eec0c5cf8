// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.bank;

import io.paxos.internal.base.CheckInputs;
import io.paxos.internal.base.FieldBuffer;
import io.paxos.internal.simulation.bank.KeyedCommand.Kind;
import io.paxos.model.ClusterId;
import io.paxos.model.Entry;
import io.paxos.model.GroupMessage;
import io.paxos.model.HashSlotRange;
import java.io.DataInput;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** The state of the {@link KeyedCommand}s in one replica: the count and the balance of each key. */
public final class KeyCounts {
    /** The check refuses the deposits whose number is a multiple of this one. */
    private static final int REFUSED_DEPOSITS_ONE_IN = 5;

    /** The check refuses some withdrawals if the agreed time is a multiple of this. */
    private static final int CLOSED_EVERY_MILLIS = 7;

    private final KeyHistories histories;
    private final ClusterId group;
    private final int[] counts = new int[KeyedCommand.KEYS];

    /** The differences from the first balance. */
    private final int[] gains = new int[KeyedCommand.KEYS];

    public KeyCounts(KeyHistories histories, ClusterId group) {
        this.histories = histories;
        this.group = group;
    }

    public KeyCounts newEmpty() {
        return new KeyCounts(histories, group);
    }

    public KeyCounts copy() {
        KeyCounts copy = newEmpty();
        System.arraycopy(counts, 0, copy.counts, 0, counts.length);
        System.arraycopy(gains, 0, copy.gains, 0, gains.length);
        return copy;
    }

    public int countOf(int key) {
        return counts[key];
    }

    int gainOf(int key) {
        return gains[key];
    }

    public Optional<String> check(List<byte[]> payloads, CheckInputs inputs) {
        int[] after = gains.clone();
        for (int index = 0; index < payloads.size(); index++) {
            KeyedCommand command = Objects.requireNonNull(KeyedCommand.in(payloads.get(index)));
            after[command.key()] += Objects.requireNonNull(command.booking()).amount();
            if (after[command.key()] < -KeyedCommand.FIRST_BALANCE
                    || isClosedFor(command, index, inputs)
                    || (command.is(Kind.DEPOSIT) && command.number() % REFUSED_DEPOSITS_ONE_IN == 0)) {
                return Optional.of("key " + command.key() + " refuses");
            }
        }
        return Optional.empty();
    }

    /** Half of the transactions depend on the time, and read their positions. Version 1 does not allow that. */
    private boolean isClosedFor(KeyedCommand command, int index, CheckInputs inputs) {
        if (!(command.is(Kind.CHANGE) || command.is(Kind.READ)) || command.unit() % 2 == 0 || !inputs.hasRealTrial()) {
            return false;
        }
        Entry tried = inputs.entryOf(inputs.showTimes(), index, new byte[0]);
        histories.onChecked(command, tried);
        return Objects.requireNonNull(command.booking()).amount() < 0
                && tried.agreedTimeMillis() % CLOSED_EVERY_MILLIS == 0;
    }

    /**
     * Returns the new count. A booking adds the key's gain.
     *
     * @param firstSlot the start of the group's own log. A restore replays earlier slots, which are not checked again
     */
    public byte[] apply(KeyedCommand command, Entry entry, long firstSlot) {
        int key = command.key();
        if (command.is(Kind.NOTE)) {
            List<KeyedCommand> notes = FanOut.sentBy(command);
            // A replica may reject any command, so each note is its own refund.
            notes.stream()
                    .map(KeyedCommand::toPayload)
                    .forEach(note -> entry.send(GroupMessage.of(note).ifRefused(note)));
            histories.onNote(group, command, entry.position(), notes);
            return new byte[0];
        }
        if (entry.position().slot() >= firstSlot) {
            histories.onApplied(group, command, counts[key], entry);
        }
        counts[key] += command.is(Kind.READ) ? 0 : 1;
        FieldBuffer result = FieldBuffer.empty().putInt(counts[key]);
        KeyedCommand.Booking booking = command.booking();
        if (booking == null) {
            return result.toArray();
        }
        if (booking.kind() != Kind.PAYMENT) {
            gains[key] += booking.amount();
        } else if (gains[key] - booking.amount() >= -KeyedCommand.FIRST_BALANCE) {
            gains[key] -= booking.amount();
            entry.send(command.toMessage(counts[key]));
            histories.onPaid(command);
        }
        histories.checkBalance(command, KeyedCommand.FIRST_BALANCE + gains[key]);
        return result.putInt(gains[key]).toArray();
    }

    public void retain(HashSlotRange range) {
        for (int key = 0; key < counts.length; key++) {
            if (!range.contains(KeyedCommand.hashSlotOf(key))) {
                counts[key] = 0;
                gains[key] = 0;
            }
        }
    }

    public byte[] encode() {
        FieldBuffer out = FieldBuffer.empty().putInt(group.name().hashCode());
        columns().forEach(column -> Arrays.stream(column).forEach(out::putInt));
        return out.toArray();
    }

    /** Reads the output of {@link #encode}. Returns whether another group has written it. */
    public boolean read(DataInput in) throws IOException {
        boolean isInherited = in.readInt() != group.name().hashCode();
        for (int[] column : columns()) {
            for (int key = 0; key < column.length; key++) {
                column[key] = in.readInt();
            }
        }
        return isInherited;
    }

    private List<int[]> columns() {
        return histories.hasExchange() ? List.of(counts, gains) : List.of(counts);
    }
}
