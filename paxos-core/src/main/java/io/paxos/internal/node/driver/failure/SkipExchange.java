// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.failure;

import io.paxos.internal.message.Message.StoredSkips;
import io.paxos.internal.message.Skip;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.node.apply.ApplyTask;
import io.paxos.internal.node.driver.ApplyFeed;
import io.paxos.internal.node.driver.FrameSender;
import io.paxos.internal.node.driver.WorkerPorts;
import io.paxos.internal.node.failure.SkipCodec;
import io.paxos.internal.node.failure.SkipSet;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.Position;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Passes the decided skips to the members that catch up. Suppose A and B skip slot 40 in slot 42, and their code is
 * then corrected. A new member C would apply slot 40 before it reads slot 42. So C gets slot 40 only after it has
 * stored the skip.
 *
 * <p>Used only by the driver's thread.
 */
public final class SkipExchange {

    private static final int SKIPS_PER_MESSAGE_MAX = 32;

    /** A member gets this many skips ahead of the slots that it asks for, because each refused page delays it. */
    private static final int SKIPS_AHEAD_MAX = 1_024;

    private final MemberId self;
    private final FrameSender outbox;
    private final ApplyFeed feed;
    private final WorkerPorts workers;
    private final LongSupplier floor;

    /** What each member's current process has confirmed, of the skips that this node has. */
    private final Map<NodeId, SkipSet> confirmed = new TreeMap<>();

    /** The skips of each member that waits until this node has stored them. */
    private final Map<NodeId, SkipSet> unanswered = new TreeMap<>();

    /** The decisions that a witness is storing. */
    private final List<Skip> storing = new ArrayList<>(0);

    private final SkipSet stored = new SkipSet();

    /** Until a witness has applied this slot, its log may decide a skip that it has not stored. */
    private long awaitedSlot;

    SkipExchange(MemberId self, FrameSender outbox, ApplyFeed feed, WorkerPorts workers, LongSupplier floor) {
        this.self = self;
        this.outbox = outbox;
        this.feed = feed;
        this.workers = workers;
        this.floor = floor;
        this.awaitedSlot = self.isWitness() ? feed.knownChosen() : 0;
    }

    /** Returns whether any call at the position is skipped. */
    boolean isStoredAt(Position position) {
        return stored.hasAnyAt(position);
    }

    boolean isStored(Skip skip) {
        return stored.contains(skip);
    }

    void store(List<Skip> skips) {
        workers.recover(new ApplyTask.StoreSkips(skips, floor.getAsLong()));
    }

    /** Like {@link #store}, but writes nothing if all skips are stored already. */
    void storeNew(List<Skip> skips) {
        if (!skips.stream().allMatch(this::isStored)) {
            store(skips);
        }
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
        if (self.isWitness()) {
            chosen.stream().map(SkipCodec::decidedIn).filter(Objects::nonNull).forEach(skip -> store(List.of(skip)));
        }
    }

    /** @param trimmedSlot the earlier skips up to this slot are deleted */
    void onStored(List<Skip> added, long trimmedSlot) {
        if (stored.trim(trimmedSlot)) {
            confirmed.values().forEach(skips -> skips.trim(trimmedSlot));
        }
        added.forEach(stored::add);
        storing.removeIf(this::isStored);
        unanswered.forEach((node, skips) -> {
            List<Skip> durable = added.stream().filter(skips::remove).toList();
            send(node, durable, false);
        });
        unanswered.values().removeIf(SkipSet::isEmpty);
    }

    /**
     * A member that was down during a forced skip may have the command already, so it gets the latest skips at once.
     */
    public void onPeerStarted(NodeId node) {
        if (!stored.isEmpty()) {
            confirmed.remove(node);
            announce(node, stored.latest(SKIPS_PER_MESSAGE_MAX));
        }
    }

    /** Returns whether the member may get the page. If not, sends it the skips that it lacks, and it asks again. */
    public boolean mayReceive(NodeId node, List<Proposal> page) {
        // A witness that has lost its snapshot cannot replay, but may have the only copy of the log.
        boolean awaitsReplay = feed.applied() < awaitedSlot && feed.applied() >= floor.getAsLong();
        if (awaitsReplay || !storing.isEmpty()) {
            return page.isEmpty();
        }
        if (stored.isEmpty() || page.isEmpty()) {
            return true;
        }
        SkipSet known = confirmed.getOrDefault(node, new SkipSet());
        long first = page.get(0).slot();
        known.trim(first - 1);
        List<Skip> inPage = stored.within(first, first + page.size() - 1);
        if (inPage.stream().allMatch(known::contains)) {
            return true;
        }
        Stream<Skip> ahead = stored.from(first + page.size(), SKIPS_AHEAD_MAX).stream();
        announce(
                node,
                Stream.concat(inPage.stream(), ahead)
                        .filter(skip -> !known.contains(skip))
                        .limit(SKIPS_AHEAD_MAX)
                        .toList());
        return false;
    }

    /** Sends stored skips, and asks the member to store them too. */
    private void announce(NodeId node, List<Skip> skips) {
        send(node, skips, true);
    }

    private void send(NodeId node, List<Skip> skips, boolean wantsReply) {
        for (int from = 0; from < skips.size(); from += SKIPS_PER_MESSAGE_MAX) {
            int to = Math.min(skips.size(), from + SKIPS_PER_MESSAGE_MAX);
            outbox.send(node, new StoredSkips(skips.subList(from, to), wantsReply));
        }
    }

    public void onMessage(NodeId from, StoredSkips message) {
        if (!message.wantsReply()) {
            SkipSet known = confirmed.computeIfAbsent(from, node -> new SkipSet());
            message.skips().stream().filter(this::isStored).forEach(known::add);
        } else if (message.skips().stream().allMatch(this::isStored)) {
            send(from, message.skips(), false);
        } else {
            SkipSet awaited = unanswered.computeIfAbsent(from, node -> new SkipSet());
            if (awaited.size() < SKIPS_AHEAD_MAX && !message.skips().stream().allMatch(awaited::contains)) {
                message.skips().forEach(awaited::add);
                store(message.skips());
            }
        }
    }
}
