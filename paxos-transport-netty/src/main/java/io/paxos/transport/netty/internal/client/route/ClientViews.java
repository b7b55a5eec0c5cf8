// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.client.route;

import io.paxos.internal.base.AllowedRange;
import io.paxos.model.HashSlots;
import io.paxos.transport.netty.client.PaxosClient;
import io.paxos.transport.netty.internal.wire.GroupRoute;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The cached results of {@link PaxosClient#forKey} and {@link PaxosClient#log}. Thread-safe. */
public final class ClientViews {
    private final Function<CallTarget, PaxosClient> factory;
    private final Map<Integer, PaxosClient> byGroup = new ConcurrentHashMap<>();

    /** Null before the first use, because most clients never need its 64 KiB. */
    private volatile @Nullable AtomicReferenceArray<@Nullable PaxosClient> byHashSlot;

    public ClientViews(Function<CallTarget, PaxosClient> factory) {
        this.factory = factory;
    }

    public PaxosClient ofGroup(int number) {
        AllowedRange.require("group", number, 1, GroupRoute.NUMBER_MAX);
        PaxosClient known = byGroup.get(number);
        return known != null
                ? known
                : byGroup.computeIfAbsent(number, each -> factory.apply(new CallTarget.NumberedGroup(each)));
    }

    /** A view belongs to a hash slot, because its group is unknown before the first connection. */
    public PaxosClient ofHashSlot(int slot) {
        AtomicReferenceArray<@Nullable PaxosClient> views = byHashSlot;
        PaxosClient known = views == null ? null : views.get(slot);
        return known != null ? known : addHashSlot(slot);
    }

    private synchronized PaxosClient addHashSlot(int slot) {
        AtomicReferenceArray<@Nullable PaxosClient> views = byHashSlot;
        if (views == null) {
            views = new AtomicReferenceArray<>(HashSlots.COUNT);
            byHashSlot = views;
        }
        PaxosClient view = views.get(slot);
        if (view == null) {
            view = factory.apply(new CallTarget.HashSlot(slot));
            views.set(slot, view);
        }
        return view;
    }
}
