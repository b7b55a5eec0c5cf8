// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.member;

import io.paxos.internal.message.Message.Declaration;
import io.paxos.internal.protocol.Timing;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The last {@link Declaration} of each process, and the time since each voter's last frame. Two processes can run under
 * one node id, so the key is the data directory. All times exclude the pauses of this process.
 */
final class Declarations {
    /** A declaration shows a running process for this many maximum election timeouts. */
    private static final int RECENT_TIMEOUTS = 2;

    /** A voter counts as silent after this many maximum election timeouts without a frame. */
    private static final int SILENT_TIMEOUTS = 4;

    /** Maximum number of remembered processes. Each restart without a volume brings another directory. */
    private static final int PROCESSES_MAX = 256;

    record Declared(MemberId sender, Declaration declaration, long atMillis) {
        boolean lists(NodeId node) {
            return declaration.voters().contains(node);
        }
    }

    private final long timeoutMillis;
    private final Map<MemberId, Declared> byProcess = new TreeMap<>();
    private final Map<MemberId, Long> lastFrameMillisByVoter = new TreeMap<>();

    /** Has each voter, and the time before which it does not count as silent, even if it has sent no frame. */
    private final Map<MemberId, Long> graceEndMillisByVoter = new TreeMap<>();

    private long nowMillis;

    Declarations(Timing timing) {
        this.timeoutMillis = timing.electionTimeoutMaxMillis();
    }

    long silenceMillis() {
        return SILENT_TIMEOUTS * timeoutMillis;
    }

    void onFrame(MemberId sender, long atMillis) {
        if (graceEndMillisByVoter.containsKey(sender)) {
            lastFrameMillisByVoter.put(sender, atMillis);
        }
    }

    /** A restarted voter needs time to connect again to the voters that it has reached before. */
    void onRestart(MemberId sender, long atMillis) {
        Declared last = byProcess.get(sender);
        if (last != null) {
            graceEndMillisByVoter.replaceAll((voter, endMillis) ->
                    last.declaration.heardVoters().contains(voter.node()) ? atMillis + silenceMillis() : endMillis);
            if (!isRecent(last)) { // An old declaration counts once, or a loop of crashes would block each replacement.
                var spent = new Declaration(last.declaration.voters(), List.of(), last.declaration.hasVoted());
                byProcess.put(sender, new Declared(sender, spent, last.atMillis));
            }
        }
    }

    void add(MemberId sender, Declaration declaration, long atMillis) {
        if (byProcess.size() < PROCESSES_MAX || byProcess.containsKey(sender)) {
            byProcess.put(sender, new Declared(sender, declaration, atMillis));
        }
    }

    /** Sets the time of the following queries. A voter's silence begins when this method first sees that voter. */
    void advance(List<MemberId> voters, long millis) {
        nowMillis = millis;
        lastFrameMillisByVoter.keySet().retainAll(voters);
        graceEndMillisByVoter.keySet().retainAll(voters);
        voters.forEach(voter -> graceEndMillisByVoter.putIfAbsent(voter, millis + silenceMillis()));
        byProcess.values().removeIf(each -> !isRecent(each) && !voters.contains(each.sender));
    }

    private boolean isRecent(Declared declared) {
        return nowMillis - declared.atMillis <= RECENT_TIMEOUTS * timeoutMillis;
    }

    /**
     * Returns the voters whose directories have recently sent a frame. A period of grace does not count, or a voter
     * that keeps restarting would block each replacement.
     */
    List<NodeId> heardVoters() {
        return lastFrameMillisByVoter.entrySet().stream()
                .filter(voter -> nowMillis - voter.getValue() < silenceMillis())
                .map(voter -> voter.getKey().node())
                .toList();
    }

    /** Returns whether a running voter may still receive frames from the voting directory of this node. */
    boolean isHeardByAVoter(NodeId node) {
        boolean hasGrace = graceEndMillisByVoter.entrySet().stream()
                .anyMatch(voter -> voter.getKey().node().equals(node) && nowMillis < voter.getValue());
        return hasGrace
                || graceEndMillisByVoter.keySet().stream()
                        .map(this::recentOf)
                        .anyMatch(each ->
                                each != null && each.declaration.heardVoters().contains(node));
    }

    /** Returns the declaration of this directory if its process runs, and otherwise null. */
    @Nullable
    Declared recentOf(MemberId directory) {
        Declared declared = byProcess.get(directory);
        return declared != null && isRecent(declared) ? declared : null;
    }

    /** Returns the declarations of the processes that run under this id, in the order of their directories. */
    List<Declared> runningAs(NodeId node) {
        return byProcess.values().stream()
                .filter(each -> each.sender.node().equals(node) && isRecent(each))
                .toList();
    }

    /** Returns the running nodes whose directories have voted. */
    List<NodeId> runningWithVotes() {
        return byProcess.values().stream()
                .filter(each -> isRecent(each) && each.declaration.hasVoted())
                .map(each -> each.sender.node())
                .distinct()
                .toList();
    }

    /** Returns the voter's declaration. For a silent voter, prefers that of a successor to the last one. */
    @Nullable
    Declared latestOf(MemberId voter) {
        List<Declared> running = runningAs(voter.node());
        return recentOf(voter) != null || running.isEmpty() ? byProcess.get(voter) : running.get(0);
    }
}
