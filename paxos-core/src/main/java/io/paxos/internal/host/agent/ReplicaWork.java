// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.agent;

import io.paxos.internal.base.ThrowingRunnable;
import io.paxos.internal.base.UserFailures;
import io.paxos.internal.host.placement.GroupRecord;
import io.paxos.internal.host.placement.Lineage;
import io.paxos.internal.host.placement.Placement;
import io.paxos.internal.journal.InspectedJournal;
import io.paxos.internal.journal.JournalException;
import io.paxos.internal.model.Founding;
import io.paxos.internal.model.FoundingPlan;
import io.paxos.internal.model.Membership;
import io.paxos.internal.node.apply.Fork;
import io.paxos.internal.storage.IoFailures;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Carries out the steps that use the disk. They run in the background, one at a time for each group. */
record ReplicaWork(ReplicaDirectories directories, HostPorts ports) {
    /** Bounds the search in a chain of causes, which an application can make circular. */
    private static final int CAUSES_MAX = 8;

    /**
     * The state after a step.
     *
     * @param problem why the step failed, or the empty string
     * @param needsOperator whether the step must not be repeated
     * @param isUnusable whether a start has failed because files are damaged, outdated or foreign
     */
    record Result(
            @Nullable ReplicaDirectory directory,
            @Nullable HostedNode node,
            String problem,
            boolean needsOperator,
            boolean isUnusable) {
        Result(@Nullable ReplicaDirectory directory, @Nullable HostedNode node, String problem) {
            this(directory, node, problem, false, false);
        }
    }

    Result format(ReplicaDirectory wanted, int hashSlotGroups, Incarnation incarnation) {
        ports.onNewDirectory(wanted.group());
        return attempt(wanted, () -> directories.format(wanted, hashSlotGroups, incarnation));
    }

    /** Returns the results by group. If the force fails, each replica must get its directory before it is reported. */
    Map<Integer, Result> reserve(List<Reservation> reservations) {
        Map<Integer, Result> results = new TreeMap<>();
        for (Reservation reservation : reservations) {
            ports.onNewDirectory(reservation.group());
            ReplicaDirectory reserved = reservation.toDirectory(directories.cluster(), directories.self());
            results.put(reservation.group(), new Result(reserved, null, ""));
        }
        try {
            directories.reserve(reservations);
        } catch (IOException | RuntimeException failed) {
            results.replaceAll((group, result) ->
                    new Result(Objects.requireNonNull(result.directory()).after(failed), null, ""));
        }
        return results;
    }

    /** Gives a reserved replica its directory. */
    Result redeem(ReplicaDirectory directory, Reservation reservation) {
        return attempt(
                directory, () -> reservation.redeem(directories.storage(), directories.cluster(), directories.self()));
    }

    Result publishRestored(String source, ReplicaDirectory wanted) {
        ports.onNewDirectory(wanted.group());
        return attempt(wanted, () -> directories.publish(source, wanted));
    }

    Result adopt(ReplicaDirectory directory, Founding founding, Lineage.@Nullable Origin origin) {
        return attempt(directory, () -> directories.adopt(directory, founding, origin));
    }

    Result writeFork(ReplicaDirectory directory, Fork fork, Founding founding) {
        return attempt(directory, () -> directories.writeFork(directory, fork, founding));
    }

    /** Closes the node, and deletes or keeps its directory. Decides again first, because the node has written to it. */
    Result remove(ReplicaDirectory directory, @Nullable HostedNode node, Placement placement, NodeId self) {
        if (node != null) {
            ports.close(directory.group(), node);
        }
        ReplicaDirectory found = Objects.requireNonNullElse(directories.read(directory), directory);
        ReplicaStep step = ReplicaStep.next(placement, self, found.group(), found);
        try {
            if (step == ReplicaStep.DELETE) {
                directories.delete(found);
            } else if (step == ReplicaStep.KEEP) {
                keep(found, placement, self);
            }
            return new Result(step.removes() ? null : found, null, "");
        } catch (IOException | RuntimeException failed) {
            return new Result(found, null, describe(failed)); // The rename may not be durable.
        }
    }

    private void keep(ReplicaDirectory directory, Placement placement, NodeId self) throws IOException {
        String kept = directories.keep(directory);
        GroupRecord group = placement.groups().get(directory.group());
        if (group == null || !directory.isListedIn(group, self)) {
            ports.onUnlisted(
                    kept,
                    "is not part of the current log of group " + directory.group() + ", but may hold acknowledged"
                            + " commands. Restore the group from it, or delete it");
        }
    }

    /** Closes the node, if there is one, and reads its directory again. An operator may have moved it away. */
    Result close(ReplicaDirectory directory, @Nullable HostedNode node, String problem) {
        if (node != null) {
            ports.close(directory.group(), node);
        }
        ReplicaDirectory found = directories.read(directory);
        return new Result(found, null, found == null ? "" : problem);
    }

    /** Like {@link #close}, but leaves the node running if its directory is still there. */
    Result check(ReplicaDirectory directory, @Nullable HostedNode node, String problem) {
        return node != null && directories.read(directory) != null
                ? new Result(directory, node, "")
                : close(directory, node, problem);
    }

    /** @param log the group's log in the placement; null if the placement does not know it yet */
    Result start(ReplicaDirectory directory, GroupRecord.@Nullable Log log) {
        try {
            InspectedJournal.Owner owner = directory.requireOwner();
            Founding founding = owner.founding();
            if (founding == null) {
                founding = Objects.requireNonNull(log).founding();
                directories.renounceVote(directory);
            }
            Membership known = owner.history() == null
                    ? founding.membership()
                    : owner.history().current();
            FoundingPlan contacts = contactsIn(log == null ? known : log.settled());
            boolean isWitness = owner.member().isWitness();
            var start = new HostPorts.ReplicaStart(
                    directory.group(), directory.name(), owner.cluster(), founding.id(), contacts, isWitness);
            return new Result(directory, ports.start(start), "");
        } catch (HostPorts.StartRefusedException refused) {
            return new Result(directory, null, describe(refused), true, false);
        } catch (Throwable failed) { // The application may throw anything, also an OutOfMemoryError.
            Result closed = close(directory, null, report(ports, directory.group(), failed));
            boolean isUnusable = isCausedByFiles(directory.owner() == null ? directories.failureOf(directory) : failed);
            return new Result(closed.directory(), null, closed.problem(), false, isUnusable);
        }
    }

    /** A new replica would not cure any other failure, such as a full disk or a wrong setting. */
    private static boolean isCausedByFiles(@Nullable Throwable failure) {
        Throwable cause = failure;
        for (int depth = 0; cause != null && depth < CAUSES_MAX; depth++, cause = cause.getCause()) {
            if (cause instanceof JournalException refused) {
                return switch (refused.kind()) {
                    case DAMAGED, PROMISE_LOST, FOREIGN, NOT_FORMATTED -> true;
                    case ALREADY_FORMATTED, LOCKED, UNSUPPORTED, FAILED, CLOSED -> false;
                };
            }
        }
        return false;
    }

    /** Keeps the files of a failed replica, so that the host creates a new one. */
    Result giveUp(ReplicaDirectory directory) {
        try {
            ports.onGivenUp(directory.group(), directories.keep(directory));
            return new Result(null, null, "");
        } catch (IOException | RuntimeException failed) {
            return new Result(directory, null, describe(failed));
        }
    }

    private static FoundingPlan contactsIn(Membership membership) {
        List<NodeId> voters = membership.voters().stream().map(MemberId::node).toList();
        return new FoundingPlan(voters, membership.quorums(), membership.alpha());
    }

    /** Reads the directory also after a failure. A host that overlooks it would later create a second one. */
    private Result attempt(ReplicaDirectory directory, ThrowingRunnable<IOException> operation) {
        try {
            operation.run();
            return new Result(directories.read(directory), null, "");
        } catch (IOException | RuntimeException failed) {
            return new Result(
                    directories.read(directory.after(failed)), null, report(ports, directory.group(), failed));
        }
    }

    /** Like {@link #describe}, and logs what that omits. */
    static String report(HostPorts ports, int group, Throwable failure) {
        if (UserFailures.openTextOf(failure).isPresent()) {
            ports.onApplicationFailure(group, failure);
        }
        return describe(failure);
    }

    /** Returns the text for the health, the placement and the callers of the group. */
    static String describe(Throwable failure) {
        return UserFailures.openTextOf(failure).orElseGet(() -> messageOf(failure));
    }

    private static String messageOf(Throwable failure) {
        return failure instanceof IOException io
                ? IoFailures.describe(io)
                : failure instanceof Error || failure.getMessage() == null ? failure.toString() : failure.getMessage();
    }
}
