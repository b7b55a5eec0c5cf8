// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.group.exchange;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.paxos.internal.base.EntryTimes;
import io.paxos.internal.base.EventOverflow;
import io.paxos.internal.base.GroupRange;
import io.paxos.internal.base.LockedInputs;
import io.paxos.internal.model.Command;
import io.paxos.internal.node.failure.FailedCall;
import io.paxos.model.GroupMessage;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The tables of one group, with a state machine that records its commands. A command is text: its hash slot, and then
 * any word. The check refuses the word "bad". "1 sends 3 of 2 a" sends the message "2 a" three times.
 *
 * <p>Each call passes through a snapshot, so the codec must keep all state.
 */
final class ScriptedGroup implements ExchangeMachine {
    static final String KEYLESS = "all";

    final List<String> applied = new ArrayList<>();
    final List<Integer> entries = new ArrayList<>();
    final List<Long> appliedMillis = new ArrayList<>();
    ExchangeTables tables = new ExchangeTables(0, ExchangeLimits.STANDARD);
    GroupRange range;
    long slot = 1;
    long timeMillis;
    int resultBytes;

    static byte[] bytes(String command) {
        return command.getBytes(UTF_8);
    }

    static List<byte[]> commands(String... commands) {
        return Stream.of(commands).map(ScriptedGroup::bytes).toList();
    }

    /** Applies the command in a slot of its own. */
    byte[] log(ExchangeCommand command) {
        Command.Kind kind =
                command instanceof ExchangeCommand.Submission ? Command.Kind.TRANSACTION : Command.Kind.EXCHANGE;
        var logged = new Command(kind, new SessionId(0, 1), 1, 2, 0, ExchangeCodec.encode(command));
        if (ExchangeCodec.isVersion2(logged.payload())) {
            tables.upgrade();
        }
        byte[] result = tables.apply(new Position(++slot, 0), ExchangeCodec.decode(logged), this);
        tables = ExchangeTables.readSection(ByteBuffer.wrap(tables.encodeSection()), tables.limits);
        return result;
    }

    void send(GroupMessage message) {
        tables.send(slot, SentMessage.of(0, message, SentMessage.KeyOwners.INCLUDE_SENDER, command -> List.of()));
    }

    private void sendMessagesOf(String[] words) {
        if (words.length == 5 && words[1].equals("sends")) {
            var to = new Envelope.Target(hashSlotsOf(commands(words[4])).get(0));
            var refund =
                    new Envelope.Refund(new Envelope.Target(Integer.parseInt(words[0])), bytes(words[0] + " refund"));
            var message = new Envelope(Position.FIRST, Envelope.Type.COMMAND, to, bytes(words[4]), refund);
            IntStream.range(0, Integer.parseInt(words[2]))
                    .forEach(copy -> tables.send(slot, new SentMessage(0, message)));
        }
    }

    @Override
    public long slot() {
        return slot;
    }

    @Override
    public long agreedTimeMillis() {
        return timeMillis;
    }

    @Override
    public GroupRange range() {
        return range;
    }

    @Override
    public List<Integer> hashSlotsOf(List<byte[]> commands) {
        if (commands.stream().anyMatch(command -> new String(command, UTF_8).equals(KEYLESS))) {
            return List.of();
        }
        return commands.stream()
                .map(command -> Integer.valueOf(new String(command, UTF_8).replaceAll(" .*", "")))
                .distinct()
                .sorted()
                .toList();
    }

    @Override
    public String check(List<byte[]> commands, int firstEntry) {
        return commands.stream().anyMatch(command -> new String(command, UTF_8).endsWith("bad")) ? "it is bad" : null;
    }

    @Override
    public LockedInputs inputsOfLastCheck() {
        var origin = new LockedInputs.Origin(new Position(slot, 1), new SessionId(3, 4));
        return tables.isUpgraded() ? new LockedInputs(2, new EntryTimes(timeMillis, slot), origin) : null;
    }

    @Override
    public LockedInputs inputsAtCommit(List<byte[]> commands, int firstEntry, LockedInputs locked) {
        return locked;
    }

    @Override
    public Execution apply(int entry, byte[] command, FailedCall.Kind kind, int resultBytesMax, LockedInputs inputs) {
        entries.add(entry);
        appliedMillis.add(inputs == null ? timeMillis : inputs.times().agreedMillis());
        if (new String(command, UTF_8).endsWith("undone")) {
            return new Execution(null, EventOverflow.UNDONE, false);
        }
        applied.add(new String(command, UTF_8));
        sendMessagesOf(new String(command, UTF_8).split(" ", 5));
        byte[] result = resultBytes == 0 ? command : new byte[resultBytes];
        return new Execution(result.length <= resultBytesMax ? result : null, null, false);
    }
}
