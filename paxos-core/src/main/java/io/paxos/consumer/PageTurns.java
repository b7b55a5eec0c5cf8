// SPDX-License-Identifier: Apache-2.0
package io.paxos.consumer;

import io.paxos.internal.node.callback.ConsumerThreads;
import java.util.ArrayDeque;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the pages that all groups of a consumer keep in memory, and lets the groups take turns. Runs on the loop.
 *
 * <p>A group with unread entries waits for a <em>turn</em>, which reserves the space for one page. A group at the end
 * of its log reads without a turn, so idle groups occupy nothing. If its page then finds no space, the group drops it
 * and waits for a turn. A turn expires, so a group without an answer does not keep the others waiting.
 */
final class PageTurns {
    /** No turn begins at this number of pages and turns. Reads without a turn can add as many pages again. */
    static final int PAGES_MAX = 32;

    private static final long TURN_MILLIS = 250;

    /** The reservation for the page of one read. */
    static final class Turn {
        private boolean isOver;
    }

    private final ConsumerThreads threads;
    /** Each group waits at most once, which bounds the queue. */
    private final ArrayDeque<Consumer<Turn>> waiting = new ArrayDeque<>();

    private int turns;
    private int pages;

    PageTurns(ConsumerThreads threads) {
        this.threads = threads;
    }

    boolean hasWaiters() {
        return !waiting.isEmpty();
    }

    /** Starts the read in the order of the calls. The read must end its turn with {@link #tryKeep} or {@link #end}. */
    void await(Consumer<Turn> read) {
        waiting.add(read);
        startTurns();
    }

    /** Ends the turn, and returns whether its page may stay in memory until {@link #releasePage}. */
    boolean tryKeep(@Nullable Turn turn) {
        boolean hasSpace = (turn != null && !turn.isOver) || pages < PAGES_MAX;
        if (hasSpace) {
            pages++;
        }
        end(turn);
        return hasSpace;
    }

    void end(@Nullable Turn turn) {
        if (turn != null && !turn.isOver) {
            turn.isOver = true;
            turns--;
            startTurns();
        }
    }

    void releasePage() {
        pages--;
        startTurns();
    }

    private void startTurns() {
        while (!waiting.isEmpty() && pages + turns < PAGES_MAX) {
            Turn turn = new Turn();
            Consumer<Turn> read = waiting.remove();
            turns++;
            threads.execute(() -> read.accept(turn));
            threads.schedule(TURN_MILLIS, () -> end(turn));
        }
    }
}
