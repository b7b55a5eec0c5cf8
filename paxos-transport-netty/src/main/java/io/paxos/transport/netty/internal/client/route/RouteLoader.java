// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.client.route;

import io.paxos.internal.model.EpochList;
import io.paxos.internal.model.EpochList.Match;
import io.paxos.transport.netty.internal.client.NodeConnection;
import io.paxos.transport.netty.internal.client.RewindVerdict;
import io.paxos.transport.netty.internal.wire.ClientMessage.Routes;
import io.paxos.transport.netty.internal.wire.ClientMessage.RoutesWanted;
import org.jspecify.annotations.Nullable;

/**
 * Asks the connected hosts in turn for newer routes. Runs on the event loop.
 *
 * <p>The hosts may be rewound, perhaps to the time before a split or the creation of a group. The epochs of the
 * placement then differ from those that came with the table. Without epochs, only a lower revision shows it. So the
 * loader confirms its routes after each new connection.
 */
final class RouteLoader {
    private static final int POLL_MILLIS = 500;
    private static final int PAUSE_MILLIS_MIN = 20;

    private final HostConnections hosts;
    private volatile @Nullable RouteTable table;
    private long lastAskedMillis;
    private boolean isUrgent;

    /** Whether a host has answered since the last {@link #reset}. */
    private boolean isAnswered;

    /** The id of the latest request for a linearizable answer. */
    private long lastConfirmation;

    private long confirmationDueMillis = Long.MIN_VALUE;

    /** The id of the latest such request whose answer the table contains. */
    private long confirmed;

    private boolean isConfirmationWanted;

    private final RewindVerdict verdict = new RewindVerdict();

    /** The slot and the epochs of the placement's log that came with the table. */
    private long seenSlot;

    private EpochList seenEpochs = EpochList.UNKNOWN;

    /** The known revision when the latest such request was sent. */
    private long revisionMin;

    /** Whether a host has connected since the last confirmation. */
    private boolean hasNewConnection;

    RouteLoader(HostConnections hosts, long nowMillis) {
        this.hosts = hosts;
        this.lastAskedMillis = nowMillis - POLL_MILLIS;
    }

    /** Returns the routes, or null before the first ones. Any thread may call this. */
    @Nullable
    RouteTable table() {
        return table;
    }

    /** Forgets the routes, because another cluster counts its revisions separately. */
    void reset() {
        table = null;
        isAnswered = false;
        revisionMin = 0;
        seenSlot = 0;
        seenEpochs = EpochList.UNKNOWN;
        hasNewConnection = false;
        verdict.reset();
    }

    void onConnected() {
        hasNewConnection = table != null;
    }

    /** Returns how the hosts have lost routes that the client has seen, or null. */
    @Nullable
    String loss() {
        return verdict.loss();
    }

    /** Records an answer that the client may not use. */
    void onForeignRoutes() {
        isAnswered = true;
    }

    /** Returns why there are no routes yet. */
    String describeAbsence() {
        return isAnswered
                ? "the hosts know no groups yet; they are starting, or have not planned or restored them"
                : "no host has sent the routes of the groups in time";
    }

    void reloadSoon() {
        isUrgent = true;
    }

    long lastConfirmation() {
        return lastConfirmation;
    }

    /** Returns whether a later request than the given one has confirmed the routes. Otherwise sends one soon. */
    boolean confirmAfter(long request) {
        isConfirmationWanted |= confirmed <= request;
        return confirmed > request;
    }

    /** Records that the table contains the answer to this request. */
    void onConfirmed(long request) {
        confirmed = Math.max(confirmed, request);
    }

    /**
     * Sends the requests that are due.
     *
     * @param needsConfirmation whether a call addresses a group that the routes lack
     * @param isForeign whether the hosts lack the client's history, which can last long
     */
    void flush(boolean needsConfirmation, boolean isForeign, long nowMillis) {
        RouteTable known = table;
        int pauseMillis = (isUrgent || known == null) && !(isForeign && isAnswered) ? PAUSE_MILLIS_MIN : POLL_MILLIS;
        boolean isPollDue = nowMillis - lastAskedMillis >= pauseMillis;
        boolean isTableInDoubt = needsConfirmation || isConfirmationWanted || hasNewConnection || loss() != null;
        boolean isConfirmationDue =
                (isForeign || (isTableInDoubt && known != null)) && nowMillis >= confirmationDueMillis;
        NodeConnection host = isPollDue || isConfirmationDue ? hosts.nextOpen() : null;
        if (host == null) {
            return;
        }
        long revision = known == null ? 0 : known.revision;
        if (isPollDue) {
            isUrgent = false;
            lastAskedMillis = nowMillis;
            host.send(new RoutesWanted(revision, 0));
        }
        if (isConfirmationDue) {
            isConfirmationWanted = false;
            revisionMin = revision;
            confirmationDueMillis = nowMillis + POLL_MILLIS;
            host.send(new RoutesWanted(revision, ++lastConfirmation));
        }
    }

    /** Returns the new table, or null if the routes are not newer. */
    @Nullable
    RouteTable onRoutes(Routes routes) {
        isAnswered = true;
        RouteTable known = table;
        Match match = seenEpochs.compareAt(Math.min(seenSlot, routes.slot()), routes.epochs());
        if (known != null) {
            check(routes, match, known.revision);
        }
        if (loss() != null) {
            return null;
        }
        if (routes.confirmation() == lastConfirmation) {
            confirmationDueMillis = Long.MIN_VALUE;
        }
        boolean isNewer = !routes.hosts().isEmpty() && (known == null || routes.revision() > known.revision);
        // Later slots of one revision may be those of a rewound log, whose volumes will return. So renew rarely.
        boolean renewsEpochs = known != null
                && routes.revision() == known.revision
                && (match == Match.UNDECIDED || routes.epochs().isRenewalDue(seenSlot));
        if (routes.slot() > 0 && (isNewer || renewsEpochs)) {
            seenSlot = routes.slot();
            seenEpochs = routes.epochs();
        }
        if (!isNewer) {
            return null;
        }
        table = new RouteTable(routes);
        return table;
    }

    private void check(Routes routes, Match match, long knownRevision) {
        long revision = routes.revision();
        boolean isCurrent = routes.confirmation() == lastConfirmation;
        if (match == Match.DIFFERENT) {
            verdict.onLost("its placement has other entries up to slot " + Math.min(seenSlot, routes.slot()), revision);
        } else if (seenSlot > 0 && routes.epochs().hasDropped(seenSlot)) {
            verdict.onEvidenceDropped("its placement", revision);
        } else if (match == Match.SAME && routes.slot() >= seenSlot && revision >= knownRevision) {
            verdict.reset();
        } else if (isCurrent && loss() != null) {
            verdict.onAnswer(revision, hasNewConnection, revisionMin);
        } else if (isCurrent && revision < revisionMin) {
            verdict.onLost("its placement has revision " + revision + ", but had reached " + revisionMin, revision);
        }
        hasNewConnection &= !isCurrent;
    }
}
