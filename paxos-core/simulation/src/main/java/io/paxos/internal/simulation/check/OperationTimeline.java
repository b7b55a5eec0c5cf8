// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.check;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * Indexes the operations of one key for the {@link LinearizationSearch}. Answered operations are numbered in the order
 * of their responses. <em>Open</em> operations, which have no response, are numbered in the order of their invocations.
 *
 * <p>The search tracks answered operations in bit sets. An operation takes the lowest free bit at its invocation, and
 * releases the bit at its response. The width of a bit set is thus the maximum concurrency, not the length of the
 * history.
 */
final class OperationTimeline<I, O> {
    private final List<Operation<I, O>> answered = new ArrayList<>();
    private final List<Operation<I, O>> open = new ArrayList<>();
    private final int[] bitIndexes;
    private final int[][] inFlight;
    private final int[] openCountBefore;
    private final int[] firstResponseAfterInvocation;
    private int bitCount;

    /** @param numbers the indexes of the key's operations in the history, ascending */
    OperationTimeline(History<I, O> history, List<Integer> numbers) {
        List<Integer> byResponse = new ArrayList<>();
        List<Integer> openNumbers = new ArrayList<>();
        for (int number : numbers) {
            (history.response(number) == History.NEVER ? openNumbers : byResponse).add(number);
        }
        byResponse.sort(Comparator.comparingInt(history::response));
        byResponse.forEach(number -> answered.add(history.operations().get(number)));
        openNumbers.forEach(number -> open.add(history.operations().get(number)));
        int count = answered.size();
        bitIndexes = new int[count];
        inFlight = new int[count][];
        openCountBefore = new int[count];
        firstResponseAfterInvocation = new int[count];

        List<Integer> byInvocation = IntStream.range(0, count)
                .boxed()
                .sorted(Comparator.comparingInt(j -> history.invocation(byResponse.get(j))))
                .toList();
        // The operations in flight, sorted so that the search first tries the one with the earliest response.
        SortedSet<Integer> active = new TreeSet<>();
        PriorityQueue<Integer> freeBits = new PriorityQueue<>();
        int invokedCount = 0;
        int openInvokedCount = 0;
        for (int j = 0; j < count; j++) {
            int response = history.response(byResponse.get(j));
            while (invokedCount < count
                    && history.invocation(byResponse.get(byInvocation.get(invokedCount))) < response) {
                int operation = byInvocation.get(invokedCount++);
                Integer freeBit = freeBits.poll();
                bitIndexes[operation] = freeBit != null ? freeBit : bitCount++;
                firstResponseAfterInvocation[operation] = j;
                active.add(operation);
            }
            while (openInvokedCount < openNumbers.size()
                    && history.invocation(openNumbers.get(openInvokedCount)) < response) {
                openInvokedCount++;
            }
            inFlight[j] = active.stream().mapToInt(Integer::intValue).toArray();
            openCountBefore[j] = openInvokedCount;
            active.remove(j);
            freeBits.add(bitIndexes[j]);
        }
    }

    int answeredCount() {
        return answered.size();
    }

    int openCount() {
        return open.size();
    }

    Operation<I, O> answered(int j) {
        return answered.get(j);
    }

    Operation<I, O> open(int k) {
        return open.get(k);
    }

    /** Returns the maximum number of answered operations that were in flight at once. */
    int bitCount() {
        return bitCount;
    }

    int bitIndex(int j) {
        return bitIndexes[j];
    }

    /** Returns the answered operations in flight just before response j, ascending from j. Do not modify the array. */
    int[] inFlight(int j) {
        return inFlight[j];
    }

    /** Returns the number of open operations that were invoked before response j. */
    int openCountBefore(int j) {
        return openCountBefore[j];
    }

    /** Returns whether answered operation j was invoked before the given response. */
    boolean isInvokedBefore(int j, int response) {
        return firstResponseAfterInvocation[j] <= response;
    }
}
