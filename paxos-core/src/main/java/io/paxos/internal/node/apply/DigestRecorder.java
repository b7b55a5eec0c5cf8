// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.apply;

import io.paxos.internal.model.Command;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.node.apply.store.ResultBatches;
import io.paxos.internal.node.apply.store.StoredSlot;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Ends each slot in the {@link StateHashChain}, and collects the digests that the members compare. A digest is due at
 * the end of an interval, and when a member has restarted. Used only by the applying thread.
 */
final class DigestRecorder {
    private final Application application;
    private final EventRecording events;
    private final int release;
    private final long everySlots;
    private final boolean isWitness;

    private StateHashChain chain = new StateHashChain(0, true);
    private List<StateDigest> digests = new ArrayList<>();

    DigestRecorder(Application application, EventRecording events, int release, long everySlots, boolean isWitness) {
        this.application = application;
        this.events = events;
        this.release = release;
        this.everySlots = everySlots;
        this.isWitness = isWitness;
    }

    /** A restore replaces the returned object. */
    StateHashChain chain() {
        return chain;
    }

    /** @param holdsResults whether the commands come from a {@link StoredSlot} */
    void endSlot(Proposal proposal, List<Command> commands, boolean holdsResults, @Nullable ResultBatches stored) {
        long slot = proposal.slot();
        if (holdsResults) {
            chain.omitResults(); // another release may have computed them
        }
        chain.endSlot(slot, proposal.value().checksum());
        boolean intervalEnds = slot % everySlots == 0;
        if (!isWitness && (intervalEnds || hasOpeningAfterRestart(commands))) {
            StateDigest hashes =
                    chain.digest(slot, release, holdsResults ? OptionalLong.empty() : application.digest());
            StateDigest digest = events.hasSeenEvents() ? hashes.withEvents() : hashes;
            digests.add(digest);
            if (stored != null && !holdsResults) {
                stored.hashes().add(digest);
            }
        }
        if (intervalEnds) {
            chain.beginInterval();
        }
    }

    /** Whether a restarted node opens its session. Clients never match, because their boot number is always 1. */
    private static boolean hasOpeningAfterRestart(List<Command> batch) {
        for (int i = 0; i < batch.size(); i++) {
            if (batch.get(i).kind() == Command.Kind.SESSION_OPEN && batch.get(i).boot() > 1) {
                return true;
            }
        }
        return false;
    }

    /** Continues after a snapshot, and drops the digests of the replaced state. */
    void continueAfter(long slot, long snapshotChain) {
        chain = new StateHashChain(snapshotChain, slot % everySlots == 0);
        digests.clear();
    }

    /** At the store's slot, reports its latest hashes again, because their comparison may not have ended. */
    void continueHashesOf(@Nullable ResultBatches stored, long appliedSlot) {
        if (stored != null && appliedSlot == stored.storeSlot()) {
            chain.continueResults(stored.hashes().loadedInterval());
            digests.addAll(stored.hashes().comparisons());
        }
    }

    /** Drops the digests that the driver has received already. */
    void dropUpTo(long slot) {
        digests.removeIf(digest -> digest.slot() <= slot);
    }

    /** Returns the digests since the last call. The list is never modified again, because another thread reads it. */
    List<StateDigest> take() {
        if (digests.isEmpty()) {
            return List.of();
        }
        List<StateDigest> taken = digests;
        digests = new ArrayList<>();
        return taken;
    }
}
