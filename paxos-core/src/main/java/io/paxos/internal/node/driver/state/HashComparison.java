// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.state;

import io.paxos.internal.model.Membership;
import io.paxos.internal.node.apply.StateDigest;
import io.paxos.internal.node.driver.state.Divergence.Subject;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Compares this member's hashes of a slot with those of the other voters, and stops the node or reports a difference.
 *
 * <p>{@link StateDigest} describes the three values, and the {@link ComparisonRule} their effects. The log is compared
 * between all members. Digests and results are compared between members of the same release, which is the version that
 * the application declares. If digests differ without a majority, a {@link StateComparison} chooses the keeper.
 *
 * <p>A report about digests or results ends when later slots agree. Later slots do not repair a log. A report about the
 * log therefore lasts until one of the two members restarts, even if this member belongs to the majority.
 *
 * <p>A store outlives a restart, so the comparison that a restart causes does not end a report about its results.
 */
public final class HashComparison {

    private final MemberId self;
    final DivergenceRules rules;
    private final Predicate<NodeId> serves;
    private final Consumer<Divergence> report;
    private final Consumer<String> stop;
    private final List<Finding> findings =
            List.of(new Finding(Subject.LOG), new Finding(Subject.DIGEST), new Finding(Subject.RESULTS));

    private long divergences;
    private long lastDivergedSlot;

    /** The outcome of the comparisons of one subject so far. */
    private static final class Finding {
        private final Subject subject;

        /** Members that were reported as different and still differ. Prevents a new report at every comparison. */
        private final Set<MemberId> reportedMembers = new TreeSet<>();

        private @Nullable Divergence openDifference;

        /** The newest slot that decided {@link #recordDifference}. Late hashes of earlier slots do not change it. */
        private long slot;

        Finding(Subject subject) {
            this.subject = subject;
        }
    }

    /** @param serves selects the members that are not known to withhold their states */
    HashComparison(
            MemberId self,
            DivergenceRules rules,
            Predicate<NodeId> serves,
            Consumer<Divergence> report,
            Consumer<String> stop) {
        this.serves = serves;
        this.self = self;
        this.rules = rules;
        this.report = report;
        this.stop = stop;
    }

    /** @param others the hashes of the same slot that other voters have sent so far */
    void compare(Membership membership, StateDigest own, Map<MemberId, StateDigest> others) {
        for (Finding finding : findings) {
            if (hashOf(own, finding.subject, own).isPresent() && !compare(finding, membership, own, others)) {
                return;
            }
        }
    }

    /** Returns false if the node stops. */
    private boolean compare(
            Finding finding, Membership membership, StateDigest own, Map<MemberId, StateDigest> others) {
        Subject subject = finding.subject;
        long ownHash = hashOf(own, subject, own).getAsLong();
        Map<MemberId, Long> hashes = comparableHashes(subject, own, others);
        Map<NodeId, Long> byNode = new TreeMap<>();
        hashes.forEach((member, hash) -> byNode.put(member.node(), hash));
        List<NodeId> against = ComparisonRule.majorityAgainst(ownHash, byNode, membership);
        if (!against.isEmpty() && own.slot() > lastDivergedSlot) {
            lastDivergedSlot = own.slot();
            divergences++;
        }
        Divergence difference = null;
        for (Map.Entry<MemberId, Long> other : hashes.entrySet()) {
            if (other.getValue() != ownHash) {
                difference = new Divergence(subject, own.slot(), ownHash, other.getKey(), other.getValue());
                if (against.contains(other.getKey().node()) && stopsFor(subject, own.release(), against)) {
                    stop.accept(difference.reasonToStop(against.size(), rules.remedy()));
                    return false;
                }
            } else if (subject != Subject.LOG && own.slot() >= finding.slot) {
                finding.reportedMembers.remove(other.getKey());
            }
        }
        if (subject != Subject.LOG) {
            int agreeing = Collections.frequency(hashes.values(), ownHash) + (membership.isVoter(self) ? 1 : 0);
            update(finding, own.slot(), difference, agreeing >= ComparisonRule.majorityOf(membership), others.keySet());
        } else if (difference != null) {
            recordDifference(finding, difference);
        }
        return true;
    }

    private boolean stopsFor(Subject subject, int release, List<NodeId> majority) {
        return switch (subject) {
            case LOG -> true;
            case DIGEST -> ComparisonRule.prevails(majority, serves);
            case RESULTS -> ComparisonRule.judgesResults(release) && ComparisonRule.prevails(majority, serves);
        };
    }

    private static Map<MemberId, Long> comparableHashes(
            Subject subject, StateDigest own, Map<MemberId, StateDigest> others) {
        Map<MemberId, Long> hashes = new TreeMap<>();
        others.forEach((member, other) -> {
            if (subject == Subject.LOG || other.release() == own.release()) {
                hashOf(other, subject, own).ifPresent(hash -> hashes.put(member, hash));
            }
        });
        return hashes;
    }

    private void update(
            Finding finding,
            long slot,
            @Nullable Divergence difference,
            boolean majorityAgrees,
            Set<MemberId> senders) {
        if (slot < finding.slot) {
            return;
        }
        boolean differenceEnded = difference == null
                && finding.openDifference != null
                && senders.contains(finding.openDifference.member());
        if (majorityAgrees || differenceEnded) {
            if (outlastsAgreement(finding, slot)) {
                return;
            }
            finding.slot = slot;
            finding.openDifference = null;
        } else if (difference != null) {
            finding.slot = slot;
            recordDifference(finding, difference);
        }
    }

    /** Whether the slot is a restart's comparison, and a report about the results of an earlier interval must stay. */
    private boolean outlastsAgreement(Finding finding, long slot) {
        return rules.outlastsRestart()
                && finding.subject == Subject.RESULTS
                && slot % StateDigest.EVERY_SLOTS != 0
                && slot > finding.slot;
    }

    private void recordDifference(Finding finding, Divergence difference) {
        boolean isNew = finding.reportedMembers.add(difference.member()) && finding.openDifference == null;
        finding.openDifference = difference;
        if (isNew) {
            report.accept(difference);
        }
    }

    /** Ends the reports about a node that has restarted. Its new process is compared again. */
    void forget(NodeId node) {
        for (Finding finding : findings) {
            finding.reportedMembers.removeIf(member -> member.node().equals(node));
            if (finding.openDifference != null
                    && finding.openDifference.member().node().equals(node)) {
                finding.openDifference = null;
            }
        }
    }

    /** Returns the number of slots at which a majority of the voters had another hash. */
    long divergences() {
        return divergences;
    }

    /** Returns the most serious open report, or null. */
    @Nullable
    Divergence divergence() {
        for (int i = 0; i < findings.size(); i++) {
            if (findings.get(i).openDifference != null) {
                return findings.get(i).openDifference;
            }
        }
        return null;
    }

    /** Returns the hash to compare, if there is one. A digest replaces the results, unless they include events. */
    private static OptionalLong hashOf(StateDigest hashes, Divergence.Subject subject, StateDigest own) {
        return switch (subject) {
            case LOG -> hashes.log();
            case DIGEST -> hashes.digest();
            case RESULTS -> hashes.digest().isPresent() && !own.hasEvents() ? OptionalLong.empty() : hashes.results();
        };
    }
}
