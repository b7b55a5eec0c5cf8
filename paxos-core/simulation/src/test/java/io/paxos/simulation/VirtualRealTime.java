// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import io.paxos.internal.simulation.wallclock.RealTime;

/** A clock that advances only when the caller sleeps. */
final class VirtualRealTime implements RealTime {

    private long nowMillis;

    @Override
    public long nowMillis() {
        return nowMillis;
    }

    @Override
    public void sleepMillis(long millis) {
        nowMillis += millis;
    }
}
