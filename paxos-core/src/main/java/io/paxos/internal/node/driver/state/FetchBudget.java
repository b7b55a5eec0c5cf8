// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.state;

/** Limits the bytes that a {@link SnapshotFetch} requests per second. It saves up for a tenth of a second at most. */
final class FetchBudget {
    private final SnapshotOptions options;
    private long refilledAtMillis;
    private long bytes;

    /** The fraction of a byte that the limit allows in addition to {@link #bytes}, in thousandths. */
    private long fraction;

    FetchBudget(SnapshotOptions options) {
        this.options = options;
    }

    void refill(long nowMillis) {
        if (options.bytesPerSecond() == 0) {
            bytes = Long.MAX_VALUE;
            return;
        }
        long elapsedMillis = Math.min(1_000, nowMillis - refilledAtMillis);
        refilledAtMillis = nowMillis;
        long burstBytesMax = Math.max(options.pieceBytes(), options.bytesPerSecond() / 10);
        long earnedThousandths = fraction + elapsedMillis * options.bytesPerSecond();
        fraction = earnedThousandths % 1_000;
        bytes = Math.min(burstBytesMax, bytes + earnedThousandths / 1_000);
    }

    boolean hasBytes() {
        return bytes > 0;
    }

    /** May overdraw the budget, so that a piece larger than the saved bytes is still requested. */
    void spend(int length) {
        bytes -= length;
    }
}
