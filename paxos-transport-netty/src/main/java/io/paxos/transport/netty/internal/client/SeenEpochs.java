// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.client;

import io.paxos.internal.model.EpochList;
import io.paxos.internal.model.EpochList.Match;
import io.paxos.model.FoundingId;
import io.paxos.transport.netty.internal.wire.ClientMessage.Epochs;
import java.util.ArrayList;
import java.util.List;

/**
 * The epochs of one log, as the client has seen them and as each node reports them. A node sends its report before the
 * answers that depend on it, so a comparison needs no request. Runs on the event loop.
 */
final class SeenEpochs {
    /** Stands for a node that has sent no report, such as one of version 0.6.0. */
    private static final Epochs NO_REPORT = new Epochs(FoundingId.NONE, EpochList.UNKNOWN);

    private final List<Epochs> reportByLink = new ArrayList<>();

    /** The report of the node that has sent {@link #slot}. */
    private Epochs seen = NO_REPORT;

    /** The highest slot that has come with epochs. */
    private long slot;

    void addLink() {
        reportByLink.add(NO_REPORT);
    }

    void onReport(int link, Epochs report) {
        reportByLink.set(link, report.equals(seen) ? seen : report);
    }

    void onClosed(int link) {
        reportByLink.set(link, NO_REPORT);
    }

    long slot() {
        return slot;
    }

    /** Returns whether the node has reported no epochs, for example because it still replays its store. */
    boolean isUnknownAt(int link) {
        return reportByLink.get(link).epochs().equals(EpochList.UNKNOWN);
    }

    /** Returns whether the client has seen epochs in this log. Each of its nodes will then report some. */
    boolean existIn(FoundingId log) {
        return seen.log().equals(log) && !seen.epochs().isEmpty();
    }

    /** Compares the log of a node that has applied a slot with the client's, as far as both reach. */
    Match compare(int link, long applied) {
        Epochs report = reportByLink.get(link);
        return report.log().equals(seen.log())
                ? seen.epochs().compareAt(Math.min(slot, applied), report.epochs())
                : Match.UNDECIDED;
    }

    /** Returns whether the node has dropped the epoch of the client's slot. Its log may then be rewound or not. */
    boolean isDroppedAt(int link) {
        Epochs report = reportByLink.get(link);
        return slot > 0 && report.log().equals(seen.log()) && report.epochs().hasDropped(slot);
    }

    /** Moves to a recent slot of a node whose log continues the client's, if that is due. Returns whether it has. */
    boolean renew(int link) {
        Epochs report = reportByLink.get(link);
        boolean isDue = slot > 0
                && report.log().equals(seen.log())
                && report.epochs().isRenewalDue(slot)
                && !isDroppedAt(link)
                && compare(link, slot) != Match.DIFFERENT;
        if (isDue) {
            observe(link, report.epochs().lastFirstSlot() - 1); // The node may still be applying the next slot.
        }
        return isDue;
    }

    /** Takes a slot that the client has accepted from a node. The first slot of another log replaces the old epochs. */
    void observe(int link, long applied) {
        Epochs report = reportByLink.get(link);
        if ((applied > slot || !report.log().equals(seen.log()))
                && !report.epochs().equals(EpochList.UNKNOWN)) {
            seen = report;
            slot = applied;
        }
    }
}
