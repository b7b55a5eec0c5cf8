// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import io.paxos.internal.node.runtime.WallClock;
import io.paxos.internal.node.time.TimeSource;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** The machine's clocks, with a time of day that a test can set wrong. */
public final class SkewedClock implements TimeSource {
    private volatile long skewMicros;

    public void setSkew(Duration skew) {
        skewMicros = TimeUnit.MICROSECONDS.convert(skew);
    }

    public void installIn(NodeBuilder node) {
        node.time.setSource(this);
    }

    public void installIn(HostBuilder<?> host) {
        host.time.setSource(this);
    }

    @Override
    public long epochMicros() {
        return WallClock.SOURCE.epochMicros() + skewMicros;
    }

    @Override
    public long monotonicMicros() {
        return WallClock.SOURCE.monotonicMicros();
    }
}
