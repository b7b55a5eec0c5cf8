// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.failure;

import io.paxos.internal.node.apply.ApplyTask;
import io.paxos.internal.node.driver.DriverParts;
import io.paxos.internal.node.failure.SkipCodec;
import io.paxos.message.Message.StoredSkips;
import io.paxos.message.Skip;
import io.paxos.model.NodeId;
import io.paxos.model.Proposal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/**
 * Passes the decided skips to the members that catch up. Suppose A and B skip slot 40 in slot 42, and their code is
 * then corrected. A new member C would apply slot 40 before it reads slot 42. So C gets slot 40 only after it has
 * stored the skip.
 *
 * <p>Used only by the driver's thread.
 */
public final class SkipExchange {

    private static final int SKIPS_PER_MESSAGE_MAX = 32;

    private final DriverParts parts;
    private final LongSupplier floor;

    /** What each member's current process has confirmed, of the skips that this node has. */
    private final Map<NodeId, List<Skip>> confirmed = new TreeMap<>();

    /** The last message of each member that waits until this node has stored its skips. */
    private final Map<NodeId, List<Skip>> unanswered = new TreeMap<>();

    /** The decisions that a witness is storing. */
    private final List<Skip> storing = new ArrayList<>(0);

    private List<Skip> stored = List.of();

    /** Until a witness has applied this slot, its log may decide a skip that it has not stored. */
    private long awaitedSlot;

    SkipExchange(DriverParts parts, LongSupplier floor) {
        this.parts = parts;
        this.floor = floor;
        this.awaitedSlot = parts.self.isWitness() ? parts.feed.knownChosen() : 0;
    }

    List<Skip> stored() {
        return stored;
    }

    boolean isStored(Skip skip) {
        return stored.stream().anyMatch(skip::isSameCall);
    }

    void store(List<Skip> skips) {
        parts.workers.recover(new ApplyTask.StoreSkips(skips, floor.getAsLong()));
    }

    /** On a witness, stores the decisions among newly chosen slots. Without a snapshot, it never feeds them. */
    void awaitDecisionsIn(List<Proposal> chosen) {
        for (Proposal slot : chosen) {
            Skip decided = SkipCodec.decidedIn(slot);
            if (decided != null) {
                awaitedSlot = slot.slot();
                storing.add(decided);
                store(List.of(decided));
            }
        }
    }

    /**
     * Lets a witness store each skip before it applies the decision, also in the replay after a crash. A witness never
     * fails at a command, but members fetch its log too.
     */
    public void beforeApply(List<Proposal> chosen) {
        if (parts.self.isWitness()) {
            chosen.stream().map(SkipCodec::decidedIn).filter(Objects::nonNull).forEach(skip -> store(List.of(skip)));
        }
    }

    void onStored(List<Skip> all) {
        stored = all;
        storing.removeIf(this::isStored);
        confirmed.values().forEach(skips -> skips.retainAll(all));
        unanswered.forEach((node, skips) -> {
            List<Skip> durable = skips.stream().filter(this::isStored).toList();
            parts.outbox.send(node, new StoredSkips(durable, false));
        });
        unanswered.clear();
    }

    /**
     * A member that was down during a forced skip may have the command already, so it gets the latest skips at once.
     */
    public void onPeerStarted(NodeId node) {
        if (!stored.isEmpty()) {
            confirmed.remove(node);
            announce(node, stored.subList(Math.max(0, stored.size() - SKIPS_PER_MESSAGE_MAX), stored.size()));
        }
    }

    /** Returns whether the member may get the page. If not, sends it the skips that it lacks, and it asks again. */
    public boolean mayReceive(NodeId node, List<Proposal> page) {
        // A witness that has lost its snapshot cannot replay, but may have the only copy of the log.
        boolean awaitsReplay = parts.feed.applied() < awaitedSlot && parts.feed.applied() >= floor.getAsLong();
        if (awaitsReplay || !storing.isEmpty()) {
            return page.isEmpty();
        }
        if (stored.isEmpty() || page.isEmpty()) {
            return true;
        }
        long first = page.get(0).slot();
        List<Skip> missing = stored.stream()
                .filter(skip ->
                        skip.position().slot() >= first && skip.position().slot() < first + page.size())
                .filter(skip -> !confirmed.getOrDefault(node, List.of()).contains(skip))
                .limit(SKIPS_PER_MESSAGE_MAX)
                .toList();
        if (!missing.isEmpty()) {
            announce(node, missing);
        }
        return missing.isEmpty();
    }

    private void announce(NodeId node, List<Skip> skips) {
        parts.outbox.send(node, new StoredSkips(skips, true));
    }

    public void onMessage(NodeId from, StoredSkips message) {
        if (!message.wantsReply()) {
            List<Skip> known = confirmed.computeIfAbsent(from, node -> new ArrayList<>());
            message.skips().stream()
                    .filter(skip -> stored.contains(skip) && !known.contains(skip))
                    .forEach(known::add);
        } else if (message.skips().stream().allMatch(this::isStored)) {
            parts.outbox.send(from, new StoredSkips(message.skips(), false));
        } else if (unanswered.put(from, message.skips()) == null) {
            store(message.skips());
        }
    }
}
