// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.node;

import io.paxos.ReadLevel;
import io.paxos.transport.netty.internal.report.InfoWriter;
import java.util.concurrent.atomic.LongAdder;

/** Counts the reads of a server for {@code INFO}. Failed reads also count for their level. Thread-safe. */
public final class ReadCounts {

    final LongAdder linearizable = new LongAdder();
    final LongAdder bounded = new LongAdder();
    final LongAdder local = new LongAdder();
    final LongAdder failed = new LongAdder();

    LongAdder of(ReadLevel level) {
        return level.equals(ReadLevel.LINEARIZABLE) ? linearizable : level.ageMillisMax() > 0 ? bounded : local;
    }

    public void writeTo(InfoWriter page) {
        page.section("Reads");
        page.field("reads_linearizable", linearizable.sum());
        page.field("reads_bounded", bounded.sum());
        page.field("reads_local", local.sum());
        page.field("reads_failed", failed.sum());
    }
}
