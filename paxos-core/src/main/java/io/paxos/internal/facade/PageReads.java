// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade;

import io.paxos.LogPage;
import io.paxos.LogReader;
import io.paxos.internal.base.AllowedRange;
import io.paxos.internal.facade.node.RunningNode;
import io.paxos.model.Position;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/** The steps of a read that every {@link LogReader} has in common. */
public final class PageReads {

    private static final Duration WAIT_MAX = Duration.ofDays(1);

    private PageReads() {}

    /** Checks the arguments of {@link LogReader#read}. */
    public static void requireValid(Position from, Duration wait) {
        Objects.requireNonNull(from, "from");
        AllowedRange.require("wait", wait, Duration.ZERO, WAIT_MAX);
    }

    /** Waits for the page. An interrupt ends the read. */
    public static LogPage await(CompletableFuture<LogPage> page) throws InterruptedException {
        try {
            return RunningNode.await(page);
        } finally {
            page.cancel(false);
        }
    }
}
