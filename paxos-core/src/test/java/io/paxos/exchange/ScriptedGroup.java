// SPDX-License-Identifier: Apache-2.0
package io.paxos.exchange;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.paxos.model.Command;
import io.paxos.model.GroupMessage;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import io.paxos.model.emitted.EventOverflow;
import io.paxos.split.GroupRange;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The tables of one group, with a state machine that records its commands. A command is text: its hash slot, and then
 * any word. The check refuses the word "bad". Each call passes through a snapshot, so the codec must keep all state.
 */
final class ScriptedGroup implements ExchangeMachine {
    static final String KEYLESS = "all";

    final List<String> applied = new ArrayList<>();
    final List<Integer> entries = new ArrayList<>();
    ExchangeTables tables = new ExchangeTables(0);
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
        byte[] result = tables.apply(new Position(++slot, 0), ExchangeCodec.decode(logged), this);
        tables = ExchangeTables.readSection(ByteBuffer.wrap(tables.encodeSection()));
        return result;
    }

    void send(GroupMessage message) {
        tables.send(slot, SentMessage.of(0, message, SentMessage.KeyOwners.INCLUDE_SENDER, command -> List.of()));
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
    public String check(List<byte[]> commands) {
        return commands.stream().anyMatch(command -> new String(command, UTF_8).endsWith("bad")) ? "it is bad" : null;
    }

    @Override
    public Execution apply(int entry, byte[] command, int resultBytesMax) {
        entries.add(entry);
        if (new String(command, UTF_8).endsWith("undone")) {
            return new Execution(null, EventOverflow.UNDONE, false);
        }
        applied.add(new String(command, UTF_8));
        byte[] result = resultBytes == 0 ? command : new byte[resultBytes];
        return new Execution(result.length <= resultBytesMax ? result : null, null, false);
    }
}
