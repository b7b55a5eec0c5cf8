// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.courier;

import java.util.TreeMap;
import java.util.TreeSet;

/** The couriers of one host. A group has one only while its replica here has work. One thread at a time may use it. */
public final class Couriers {
    private final CourierPorts ports;
    private final long timeoutMillis;
    private final TreeMap<Integer, Courier> byGroup = new TreeMap<>();
    private final TreeSet<Integer> woken = new TreeSet<>();
    private long dueMillis = Long.MAX_VALUE;

    /** @param timeoutMillis the maximum election timeout, from which all waits follow */
    public Couriers(CourierPorts ports, long timeoutMillis) {
        this.ports = ports;
        this.timeoutMillis = timeoutMillis;
    }

    /** Lets the next {@link #run} inspect the group's tables. */
    public void wake(int group) {
        woken.add(group);
    }

    /** Does all work that is due. Returns when to run again without an input, or {@code Long.MAX_VALUE}. */
    public long run(long nowMillis) {
        if (nowMillis >= dueMillis) {
            dueMillis = Long.MAX_VALUE;
            byGroup.forEach((group, courier) -> {
                if (nowMillis >= courier.dueMillis()) {
                    woken.add(group);
                } else {
                    dueMillis = Math.min(dueMillis, courier.dueMillis());
                }
            });
        }
        for (Integer group = woken.pollFirst(); group != null; group = woken.pollFirst()) {
            run(group, nowMillis);
        }
        return dueMillis;
    }

    private void run(int group, long nowMillis) {
        CourierSource source = ports.source(group);
        Courier courier = byGroup.remove(group);
        if (source == null) {
            return; // The replica's next start wakes its own courier.
        }
        if (courier == null || !courier.serves(source)) {
            courier = new Courier(group, source, ports, timeoutMillis, () -> wake(group));
        }
        courier.run(nowMillis);
        if (courier.dueMillis() != Long.MAX_VALUE) {
            byGroup.put(group, courier);
            dueMillis = Math.min(dueMillis, courier.dueMillis());
        }
    }
}
