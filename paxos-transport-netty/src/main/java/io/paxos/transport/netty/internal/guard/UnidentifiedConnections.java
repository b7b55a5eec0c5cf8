// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.guard;

import io.netty.channel.Channel;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Limits the inbound connections that have not yet sent their hello, the first message that identifies the sender. At
 * the limit, a new connection evicts the oldest. Idle connections therefore cannot keep out a member, which sends its
 * hello promptly. Thread-safe.
 */
public final class UnidentifiedConnections {
    private final int max;
    private final Set<Channel> channels = new LinkedHashSet<>();

    public UnidentifiedConnections(int max) {
        this.max = max;
    }

    /** Adds the channel. Returns the evicted channel, which the caller must close, or null. */
    public synchronized @Nullable Channel add(Channel channel) {
        channels.add(channel);
        if (channels.size() <= max) {
            return null;
        }
        Iterator<Channel> eldest = channels.iterator();
        Channel evicted = eldest.next();
        eldest.remove();
        return evicted;
    }

    public synchronized void remove(Channel channel) {
        channels.remove(channel);
    }

    public synchronized int size() {
        return channels.size();
    }
}
