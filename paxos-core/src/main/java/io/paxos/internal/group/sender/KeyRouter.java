// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.group.sender;

import io.paxos.internal.base.GroupRange;
import io.paxos.internal.node.client.CommandOutcome;
import io.paxos.internal.node.client.PendingCommand;
import io.paxos.model.HashSlots;
import io.paxos.model.SessionId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Passes one sender's commands to the sessions of their groups, and passes them on again when a split has refused them.
 * Commands of one hash slot take effect in the order of their submission. Not thread-safe.
 *
 * <pre>
 *   submitted or held ── its way is free ──▶ sent ── its session is fenced ──▶ held ── deadline ──▶ refused
 *                                             └───── any other outcome ──────▶ done
 * </pre>
 *
 * <p>A command is held while an earlier one of its hash slot is held, or is open in another group. Suppose write 1 is
 * in flight to the parent when the routes change. If write 2 went to the child at once, the refused write 1 would
 * follow it there. A command that has timed out is never sent again, so it holds no other.
 */
public final class KeyRouter {

    /** Connects the router to the routes and the sessions. No method may call {@link #run}. */
    public interface Port {

        /** Returns the group that owns the hash slot, or 0 if that is unknown. */
        int ownerOf(int hashSlot);

        void send(int group, PendingCommand command, long nowMillis);

        /** Reports that commands wait for newer routes. The router repeats this call while they wait. */
        default void requestRoutes() {}
    }

    private static final int NO_HASH_SLOT = PendingCommand.NO_ORDERING_KEY;
    private static final int SESSIONS_MAX = 1_024;
    private static final long SCAN_MILLIS = 5;

    private static final CommandOutcome.Refused PAUSED = new CommandOutcome.Refused(
            CommandOutcome.Reason.NO_LEADER, "no group served the command's keys before its deadline; a split is slow");

    /** A group has refused a command. The router sends it no similar one before the time of the retry. */
    private record Pause(GroupRange range, long retryAtMillis) {}

    private final class Routed implements Consumer<CommandOutcome> {
        private final long number = ++lastNumber;
        private final int hashSlot;
        private final PendingCommand command;

        /** The group that the caller has named, or else the last one to which the command was sent. */
        private int group;

        /** Whether that group has refused this very command. */
        private boolean isCause;

        Routed(int hashSlot, int group, PendingCommand command) {
            this.hashSlot = hashSlot;
            this.group = group;
            this.command = command;
        }

        boolean isKeyed() {
            return hashSlot != NO_HASH_SLOT;
        }

        /** Returns what orders this command after others: its hash slot, or else its negated group. */
        int lane() {
            return isKeyed() ? hashSlot : -group;
        }

        @Override
        public void accept(CommandOutcome outcome) {
            onOutcome(this, outcome);
        }
    }

    private final Port port;
    private final long retryMillis;
    private final TreeMap<Long, Routed> held = new TreeMap<>();
    private final TreeSet<Integer> heldLanes = new TreeSet<>();
    private final TreeMap<Integer, Pause> pauses = new TreeMap<>();

    /** The groups of the sessions that have reported an unknown outcome, oldest first. */
    private final LinkedHashMap<SessionId, Integer> groupsOfSessions = new LinkedHashMap<>();

    // By hash slot: the number of open commands, and their group. Allocated at the first use.
    private int[] openCounts = new int[0];
    private int[] openGroups = new int[0];

    private int sentCount;
    private long lastNumber;
    private long lastMillis;
    private long scanDueMillis;

    /** @param retryMillis how long refused commands wait before they try the same group again */
    public KeyRouter(Port port, long retryMillis) {
        this.port = port;
        this.retryMillis = retryMillis;
    }

    /** Submits a command to the owner of the hash slot, whichever group that is by then. */
    public void submitToOwner(int hashSlot, PendingCommand command, long nowMillis) {
        if (openCounts.length == 0) {
            openCounts = new int[HashSlots.COUNT];
            openGroups = new int[HashSlots.COUNT];
        }
        sendOrHold(new Routed(hashSlot, 0, command), nowMillis);
    }

    /** Submits a command to this group. It is refused if one of its keys belongs to another group. */
    public void submitToGroup(int group, PendingCommand command, long nowMillis) {
        sendOrHold(new Routed(NO_HASH_SLOT, group, command), nowMillis);
    }

    private void sendOrHold(Routed routed, long nowMillis) {
        lastMillis = nowMillis;
        int group = routed.isKeyed() ? port.ownerOf(routed.hashSlot) : routed.group;
        if (!isWayFree(routed, group, nowMillis)) {
            hold(routed);
            return;
        }
        routed.group = group;
        sentCount++;
        if (routed.isKeyed()) {
            openCounts[routed.hashSlot]++;
            openGroups[routed.hashSlot] = group;
        }
        PendingCommand copy = routed.command.copyFor(routed);
        copy.setOrderingKey(routed.hashSlot);
        port.send(group, copy, nowMillis);
    }

    private boolean isWayFree(Routed routed, int group, long nowMillis) {
        boolean isOpenElsewhere =
                routed.isKeyed() && openCounts[routed.hashSlot] > 0 && openGroups[routed.hashSlot] != group;
        if (group == 0 || isOpenElsewhere || (!heldLanes.isEmpty() && heldLanes.contains(routed.lane()))) {
            return false;
        }
        Pause pause = pauses.isEmpty() ? null : pauses.get(group);
        if (pause == null || nowMillis >= pause.retryAtMillis) {
            return true;
        }
        return !(routed.isCause && routed.group == group)
                && (!routed.isKeyed() || pause.range.served().contains(routed.hashSlot));
    }

    private void hold(Routed routed) {
        held.put(routed.number, routed);
        heldLanes.add(routed.lane());
    }

    private void onOutcome(Routed routed, CommandOutcome outcome) {
        sentCount--;
        if (routed.isKeyed()) {
            openCounts[routed.hashSlot]--;
        }
        CommandOutcome.Move move = outcome instanceof CommandOutcome.Refused refused ? refused.move() : null;
        if (move == null || isFinal(move, routed)) {
            rememberSession(outcome, routed.group);
            routed.command.complete(outcome);
            return;
        }
        routed.isCause = move.isCause();
        pauses.put(routed.group, new Pause(move.range(), lastMillis + retryMillis));
        hold(routed);
        scanDueMillis = Long.MIN_VALUE;
    }

    /** A command is misdirected if its group will stay its destination, and will never serve its keys. */
    private static boolean isFinal(CommandOutcome.Move move, Routed routed) {
        GroupRange range = move.range();
        return move.isCause()
                && !range.isChanging()
                && (!routed.isKeyed() || range.owned().contains(routed.hashSlot));
    }

    private void rememberSession(CommandOutcome outcome, int group) {
        if (outcome instanceof CommandOutcome.Unknown unknown) {
            groupsOfSessions.put(unknown.session(), group);
            if (groupsOfSessions.size() > SESSIONS_MAX) {
                groupsOfSessions.remove(groupsOfSessions.keySet().iterator().next());
            }
        }
    }

    /** Returns the group in which this session has reported an unknown outcome, or else the caller's guess. */
    public int groupOf(SessionId session, int guess) {
        return groupsOfSessions.getOrDefault(session, guess);
    }

    /**
     * Sends the held commands whose way is free, and refuses the overdue ones. Call it after the sessions have received
     * answers, and before they are flushed.
     *
     * @return when to call it again without an input, or {@code Long.MAX_VALUE}
     */
    public long run(long nowMillis) {
        lastMillis = nowMillis;
        if (!pauses.isEmpty()) {
            pauses.values().removeIf(pause -> nowMillis >= pause.retryAtMillis);
        }
        if (!held.isEmpty() && nowMillis >= scanDueMillis) {
            scanDueMillis = nowMillis + SCAN_MILLIS;
            for (Routed routed : takeHeld()) {
                if (nowMillis >= routed.command.deadlineMillis()) {
                    routed.command.complete(PAUSED);
                } else {
                    sendOrHold(routed, nowMillis);
                }
            }
            if (!held.isEmpty()) {
                port.requestRoutes();
            }
        }
        return held.isEmpty() ? Long.MAX_VALUE : Math.max(nowMillis, scanDueMillis);
    }

    private List<Routed> takeHeld() {
        List<Routed> taken = List.copyOf(held.values());
        held.clear();
        heldLanes.clear();
        return taken;
    }

    /** Returns whether a command waits in the router. */
    public boolean isHolding() {
        return !held.isEmpty();
    }

    /** Returns whether every command has its outcome. */
    public boolean isIdle() {
        return sentCount == 0 && held.isEmpty();
    }

    /** Refuses all held commands. */
    public void refuseHeld(CommandOutcome.Refused refusal) {
        takeHeld().forEach(routed -> routed.command.complete(refusal));
    }
}
