// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.operator;

import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.model.NodeId;
import io.paxos.transport.netty.internal.connect.Address;
import io.paxos.transport.netty.internal.report.InfoParser;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/** Reads the words of a request. Each method throws {@link IllegalArgumentException}, and names the invalid word. */
final class RequestWords {
    private static final long WAIT_MILLIS_MAX = 86_400_000;

    private final Deque<String> words;

    RequestWords(List<String> words) {
        this.words = new ArrayDeque<>(words);
    }

    boolean hasNext() {
        return !words.isEmpty();
    }

    /** Returns whether another word follows, and it is none of these options, such as {@code FORCE|WAIT}. */
    boolean hasArgumentBefore(String options) {
        return hasNext() && !words.element().matches("(?i)" + options);
    }

    /** Skips the next word if it is this keyword. */
    boolean accept(String keyword) {
        boolean matches = keyword.equalsIgnoreCase(words.peek());
        if (matches) {
            words.remove();
        }
        return matches;
    }

    String next(String meaning) {
        checkArgument(!words.isEmpty(), meaning + " is missing");
        return words.remove();
    }

    NodeId nextNode() {
        return NodeId.parse(next("a node id"));
    }

    String nextAddress(NodeId node) {
        return Address.parseArgument(next("the address of " + node)).toString();
    }

    long nextNumber(String meaning, long max) {
        String word = next(meaning);
        long number = InfoParser.number(word).orElse(0);
        checkArgument(number >= 1 && number <= max, meaning + " '" + word + "' is not an integer in 1.." + max);
        return number;
    }

    Duration nextWait() {
        return Duration.ofMillis(nextNumber("the time to wait", WAIT_MILLIS_MAX));
    }
}
