// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.group.sender;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.base.GroupRange;
import io.paxos.internal.node.client.CommandOutcome;
import io.paxos.internal.node.client.PendingCommand;
import io.paxos.model.HashSlotRange;
import io.paxos.model.SessionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class KeyRouterTest {

    private static final int LOW = 10;
    private static final int HIGH = 9_000;
    private static final long RETRY_MILLIS = 100;
    private static final GroupRange SPLITTING = new GroupRange(5, HashSlotRange.ALL, 8_192, false);
    private static final GroupRange SPLIT = GroupRange.settled(6, new HashSlotRange(0, 8_192));
    private static final CommandOutcome DONE = new CommandOutcome.ResultGone(null);

    /** The commands in flight, by name. A name is the length of the payload. */
    private final Map<Integer, PendingCommand> open = new TreeMap<>();

    private final List<String> sent = new ArrayList<>();
    private final Map<Integer, CommandOutcome> outcomes = new TreeMap<>();
    private int ownerOfHigh = 1;

    private final KeyRouter router = new KeyRouter(
            new KeyRouter.Port() {
                @Override
                public int ownerOf(int hashSlot) {
                    return hashSlot == HIGH ? ownerOfHigh : 1;
                }

                @Override
                public void send(int group, PendingCommand command, long nowMillis) {
                    open.put(command.bytes(), command);
                    sent.add(command.bytes() + " to " + group);
                }
            },
            RETRY_MILLIS);

    private PendingCommand command(int name) {
        return new PendingCommand(new byte[name], 1_000, outcome -> outcomes.put(name, outcome));
    }

    private void fence(GroupRange range, int... names) {
        for (int name : names) {
            open.remove(name).complete(new CommandOutcome.Move(range, name == names[0]).toRefusal());
        }
    }

    private void assertSent(long nowMillis, String... expected) {
        router.run(nowMillis);
        assertEquals(List.of(expected), sent);
        sent.clear();
    }

    @Test
    void aFenceDelaysOnlyThePausedKeysUntilTheRoutesChange() {
        router.submitToOwner(HIGH, command(1), 0);
        router.submitToOwner(LOW, command(2), 0);
        router.submitToOwner(HIGH, command(3), 0);
        assertSent(0, "1 to 1", "2 to 1", "3 to 1");

        fence(SPLITTING, 1, 2, 3);
        router.submitToOwner(LOW, command(4), 1);
        router.submitToOwner(HIGH, command(5), 1);
        assertSent(1, "2 to 1", "4 to 1");

        ownerOfHigh = 2;
        assertSent(10, "1 to 2", "3 to 2", "5 to 2");
        assertFalse(router.isHolding());
    }

    @Test
    void aCancelledSplitIsFoundByARetry() {
        router.submitToOwner(HIGH, command(1), 0);
        fence(SPLITTING, 1);
        router.submitToOwner(HIGH, command(2), 0);

        assertSent(RETRY_MILLIS - 5, "1 to 1");
        assertSent(RETRY_MILLIS, "1 to 1", "2 to 1");
    }

    @Test
    void aCommandForTheChildWaitsForTheOpenOneAtTheParent() {
        router.submitToOwner(HIGH, command(1), 0);
        ownerOfHigh = 2;
        router.submitToOwner(HIGH, command(2), 0);
        assertSent(0, "1 to 1");

        open.remove(1).complete(DONE);

        assertSent(5, "2 to 2");
    }

    @Test
    void aMisdirectedCommandFailsAndLetsTheNextOnesPass() {
        router.submitToGroup(1, command(1), 0);
        router.submitToOwner(LOW, command(2), 0);
        router.submitToGroup(1, command(3), 0);
        sent.clear();

        fence(SPLIT, 1, 2, 3);
        assertSent(0, "2 to 1", "3 to 1");
        fence(SPLIT, 2, 3);
        assertSent(0, "3 to 1");

        CommandOutcome invalid = new CommandOutcome.Move(SPLIT, true).toRefusal();
        assertEquals(Map.of(1, invalid, 2, invalid), outcomes);
    }

    @Test
    void aHeldCommandIsRefusedAtItsDeadline() {
        ownerOfHigh = 0;
        router.submitToOwner(HIGH, command(1), 0);
        assertEquals(1_000, router.run(995));

        assertEquals(Long.MAX_VALUE, router.run(1_000));
        assertTrue(outcomes.get(1) instanceof CommandOutcome.Refused refused
                && refused.reason() == CommandOutcome.Reason.NO_LEADER);
    }

    @Test
    void anUnknownOutcomeIsLookedUpInTheGroupThatHadTheCommand() {
        SessionId session = new SessionId(0, 7);
        ownerOfHigh = 2;
        router.submitToOwner(HIGH, command(1), 0);
        open.remove(1).complete(new CommandOutcome.Unknown(session, 1, 2, "late", false));

        assertEquals(2, router.groupOf(session, 3));
        assertEquals(3, router.groupOf(new SessionId(0, 8), 3));
    }
}
