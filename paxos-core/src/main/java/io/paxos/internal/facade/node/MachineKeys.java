// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.node;

import static io.paxos.internal.base.Checks.checkPresent;

import io.paxos.KeyMovedException;
import io.paxos.KeyedStateMachine;
import io.paxos.ReadLevel;
import io.paxos.StateMachine;
import io.paxos.internal.base.GroupRange;
import io.paxos.internal.base.Overrides;
import io.paxos.internal.base.UncheckedKeys;
import io.paxos.internal.facade.ReleaseQuery;
import io.paxos.internal.group.GroupRules;
import io.paxos.internal.group.RangeKeeper;
import io.paxos.internal.group.exchange.ReadGuard;
import io.paxos.internal.host.placement.KeyRanges;
import io.paxos.internal.model.GroupName;
import io.paxos.internal.node.apply.InFlightGuard;
import io.paxos.internal.node.runtime.NodeRuntime;
import io.paxos.model.HashSlotRange;
import io.paxos.model.HashSlots;
import java.util.List;
import java.util.stream.Stream;

/** Checks the keys of a replica's commands and queries. Thread-safe. */
public final class MachineKeys {

    private final StateMachine machine;
    private final RangeKeeper ranges;
    private final ReadGuard reads;
    private final InFlightGuard inFlight;
    private final NodeRuntime runtime;

    /** The group's hash slots at the cluster's founding. Empty for a later group, and for a cluster with one log. */
    private final HashSlotRange atFounding;

    private final boolean isKeyed;
    private final boolean checksEarly;
    private final boolean checksCommands;

    MachineKeys(CheckedConfiguration configuration, NodeRuntime runtime, GroupRules rules) {
        this.machine = configuration.stateMachine();
        this.runtime = runtime;
        this.ranges = rules.ranges();
        this.reads = rules.exchange().reads();
        this.inFlight = runtime.inFlight();
        this.atFounding = GroupName.parse(configuration.cluster())
                .map(name -> KeyRanges.atFounding(name.group(), name.hashSlotGroups()))
                .orElse(HashSlotRange.EMPTY);
        this.isKeyed = machine instanceof KeyedStateMachine;
        this.checksEarly = atFounding.count() > 0 && !(machine instanceof UncheckedKeys);
        this.checksCommands = isKeyed || Overrides.mayOverride(machine, StateMachine.class, "validate", byte[].class);
    }

    /** Returns whether the check of a command's keys and content calls any code of the application. */
    boolean checksCommands() {
        return checksCommands;
    }

    /** Returns the keys, or none if the machine has none or throws. */
    public static List<byte[]> of(StateMachine machine, byte[] command) {
        return of(machine, command, false);
    }

    public static List<byte[]> ofQuery(StateMachine machine, byte[] query) {
        return of(machine, query, true);
    }

    private static List<byte[]> of(StateMachine machine, byte[] bytes, boolean isQuery) {
        try {
            return machine instanceof KeyedStateMachine keyed
                    ? List.copyOf(isQuery ? keyed.queryKeys(bytes) : keyed.keys(bytes))
                    : List.of();
        } catch (RuntimeException | AssertionError malformed) {
            return List.of();
        }
    }

    /**
     * Returns the common hash slot of the keys, or -1 if there are none.
     *
     * @throws IllegalArgumentException if they have different ones
     */
    public static int hashSlotOf(List<byte[]> keys) {
        int common = -1;
        for (byte[] key : keys) {
            int hashSlot = HashSlots.of(key);
            if (common >= 0 && hashSlot != common) {
                throw new IllegalArgumentException("its keys have the hash slots " + common + " and " + hashSlot
                        + "; give them a common tag, as in {ann}:cart");
            }
            common = hashSlot;
        }
        return common;
    }

    /**
     * Throws if the command can never belong to this group. A later split would separate its keys, or delete its state.
     * The log decides about the hash slots that a split has taken, so that their senders learn of it in order.
     */
    void validate(byte[] command) {
        if (isKeyed && (checksEarly || ranges.range() != null)) {
            int hashSlot = hashSlotOf(of(machine, command));
            if (hashSlot >= 0 && atFounding.count() > 0 && !atFounding.contains(hashSlot)) {
                throw new IllegalArgumentException("the hash slot " + hashSlot
                        + " of its keys belongs to another group; send it by one of those keys");
            }
        }
    }

    /** Returns the hash slots of queries that pause locks. Returns none if one of them reads the whole group. */
    List<Integer> hashSlotsToPause(ReadLevel level, List<byte[]> queries) {
        if (!level.pausesLocks()) {
            return List.of();
        }
        List<List<byte[]>> keys =
                queries.stream().map(query -> ofQuery(machine, query)).toList();
        Stream<Integer> hashSlots = keys.stream().flatMap(List::stream).map(HashSlots::of);
        return keys.contains(List.of()) ? List.of() : hashSlots.distinct().toList();
    }

    /** Runs a query on the apply thread, unless a split has taken one of its keys. */
    byte[] query(byte[] query) {
        if (ReleaseQuery.matches(query)) {
            reads.useNoKeys();
            return ReleaseQuery.answerOf(runtime.agreedRelease());
        }
        int demanded = ReleaseQuery.demandIn(query);
        if (demanded > 0) {
            reads.useNoKeys();
            return new CommandValidator(machine, this, runtime).answerDemand(demanded);
        }
        if (ranges.range() != null || reads.isGuarding()) {
            requireServed(ofQuery(machine, query));
        }
        if (inFlight.isGuarding()) {
            boolean isLocal = machine instanceof KeyedStateMachine keyed && keyed.dependsOnlyOnKeys(query);
            inFlight.dependOn(isLocal ? ofQuery(machine, query) : List.of());
        }
        byte[] answer = machine.query(query);
        return checkPresent(answer, "the state machine's query() returned null");
    }

    public HashSlotRange served() {
        GroupRange range = ranges.range();
        return range == null ? atFounding : range.served();
    }

    public boolean hasLocks() {
        return reads.hasLocks();
    }

    public void requireServed(List<byte[]> keys) {
        reads.name(keys);
        GroupRange range = ranges.refusalOf(keys);
        if (range != null) {
            throw new KeyMovedException(range.describeRefusal(), range.isChanging());
        }
    }

    /** Returns whether the group may have taken a key of another group. */
    public boolean admitsMisplacedKeys() {
        return machine instanceof UncheckedKeys && ranges.range() == null && !atFounding.equals(HashSlotRange.ALL);
    }

    /** Returns whether the first split would delete a key of another group. Runs on the apply thread. */
    public boolean holdsMisplacedKey() {
        return admitsMisplacedKeys() && ((UncheckedKeys) machine).holdsKeyOutside(atFounding);
    }
}
