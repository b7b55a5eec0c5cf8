// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.client;

import io.paxos.internal.group.exchange.ExchangeCodec;
import io.paxos.internal.group.exchange.ExchangeCommand;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.Membership;
import io.paxos.internal.node.driver.Driver;
import io.paxos.internal.node.driver.member.MembershipEdits;
import io.paxos.internal.node.driver.member.MembershipEdits.Edit;
import io.paxos.internal.node.driver.member.MembershipEdits.EditKind;
import io.paxos.internal.simulation.FaultClass;
import io.paxos.internal.simulation.node.SimulatedNode;
import io.paxos.internal.simulation.world.SimulatedCluster;
import io.paxos.model.MemberId;
import java.util.List;
import java.util.function.Predicate;

/**
 * The rules of a run with {@link FaultClass#WITNESS}:
 *
 * <ul>
 *   <li>{@code WitnessNeverLeads}: no member follows the witness.
 *   <li>{@code WitnessKeepsLog}: until the members change or a disk is damaged, the witness deletes only slots that
 *       enough full voters have forced as chosen.
 *   <li>{@code WitnessLimitHolds}: a replica that knows of a full witness takes no new work from a relay.
 * </ul>
 */
public final class WitnessChecks {

    private WitnessChecks() {}

    /** Checks the witness after one of its iterations. */
    public static void check(SimulatedCluster cluster, SimulatedNode witness, Driver driver) {
        if (driver.isLeading()) {
            cluster.reportViolation("WitnessNeverLeads", witness.id() + " leads");
        }
        Membership membership = cluster.history().current();
        if (cluster.history().allowsChanges()
                || !membership.voters().stream().allMatch(cluster.lossBudget()::isIntact)) {
            return;
        }
        long floor = driver.log().firstSlot() - 1;
        Predicate<MemberId> hasSlot = voter -> {
            SimulatedNode full = cluster.node(voter.node());
            return Math.max(full.knownChosenDurably(), full.knownChosenAtStart()) >= floor;
        };
        if (!areEnough(membership, hasSlot)) {
            List<MemberId> lagging =
                    membership.fullVoters().stream().filter(hasSlot.negate()).toList();
            cluster.reportViolation(
                    "WitnessKeepsLog",
                    witness.id() + " has deleted slot " + floor + ", but " + lagging + " have not forced it");
        }
    }

    /** Returns whether every election needs one of the selected full voters, and whether two are selected. */
    public static boolean areEnough(Membership membership, Predicate<MemberId> selection) {
        List<MemberId> selected =
                membership.fullVoters().stream().filter(selection).toList();
        List<MemberId> others = membership.voters().stream()
                .filter(voter -> !selected.contains(voter))
                .toList();
        return selected.size() >= Math.min(2, membership.fullVoters().size())
                && !membership.isPhase1Quorum(membership.votersAmong(others));
    }

    /** Checks the commands that a replica takes from a relay while it knows of a full witness. */
    public static void checkRelayed(SimulatedCluster cluster, SimulatedNode replica, List<Command> commands) {
        for (Command command : commands) {
            if (beginsWork(command)) {
                cluster.reportViolation(
                        "WitnessLimitHolds", replica.id() + " takes " + command + " although a witness is full");
            }
        }
    }

    private static boolean beginsWork(Command command) {
        if (command.kind() != Command.Kind.EXCHANGE) {
            return command.kind() == Command.Kind.COMMAND || command.kind() == Command.Kind.TRANSACTION;
        }
        ExchangeCommand payload = ExchangeCodec.decode(command);
        return payload instanceof ExchangeCommand.Requests all
                ? all.requests().stream()
                        .anyMatch(request ->
                                request.step() == ExchangeCommand.Step.PREPARE && request.rejection() == null)
                : payload instanceof ExchangeCommand.Delivery delivery
                        && delivery.messages().stream().anyMatch(message -> message.command().length > 0);
    }

    /** Returns the request of an operator who knows which node is the witness. */
    public static MembershipEdits withRoles(MembershipEdits request, SimulatedCluster cluster) {
        return request.withEdits(request.edits().stream()
                .map(edit -> edit.kind() == EditKind.ADD && cluster.config().isWitness(edit.node())
                        ? new Edit(EditKind.ADD_WITNESS, edit.node(), edit.address())
                        : edit)
                .toList());
    }
}
