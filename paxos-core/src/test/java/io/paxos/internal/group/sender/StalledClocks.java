// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.group.sender;

/** The port of a joint read whose clocks always show 0. */
public final class StalledClocks implements JointReadRun.Port {

    @Override
    public long nowMillis() {
        return 0;
    }

    @Override
    public long presentMicros() {
        return 0;
    }

    @Override
    public Throwable newTimeout(String detail) {
        return new IllegalStateException(detail);
    }
}
