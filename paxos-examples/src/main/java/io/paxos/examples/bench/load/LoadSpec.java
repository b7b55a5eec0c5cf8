// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.bench.load;

import static io.paxos.internal.base.Checks.checkArgument;

import java.util.Locale;

/**
 * The description of one load. A <em>closed loop</em> keeps a fixed number of operations in flight. An <em>open
 * loop</em> sends at a fixed rate.
 *
 * @param operation writes or reads
 * @param sizeBytes the size of a command, or of the answer to a read
 * @param outstanding operations in flight for a closed loop; 0 for an open one
 * @param ratePerSecond operations per second for an open loop; 0 for a closed one
 * @param settleMillis how long the load runs before the measurement begins
 * @param spanMillis the measured time
 */
public record LoadSpec(
        Operation operation, int sizeBytes, int outstanding, long ratePerSecond, long settleMillis, long spanMillis) {

    public LoadSpec {
        checkArgument(
                (outstanding > 0) != (ratePerSecond > 0),
                "outstanding " + outstanding + " and rate " + ratePerSecond + ": exactly one must be above 0");
        checkArgument(
                sizeBytes >= 1 && settleMillis >= 0 && spanMillis >= 1,
                "size " + sizeBytes + ", settle " + settleMillis + " ms, span " + spanMillis + " ms");
    }

    public static LoadSpec closedLoop(
            Operation operation, int sizeBytes, int outstanding, long settleMillis, long spanMillis) {
        return new LoadSpec(operation, sizeBytes, outstanding, 0, settleMillis, spanMillis);
    }

    public static LoadSpec openLoop(
            Operation operation, int sizeBytes, long ratePerSecond, long settleMillis, long spanMillis) {
        return new LoadSpec(operation, sizeBytes, 0, ratePerSecond, settleMillis, spanMillis);
    }

    public boolean isOpenLoop() {
        return ratePerSecond > 0;
    }

    /** Returns the maximum number of operations in flight. */
    public int inFlightMax() {
        return isOpenLoop() ? OpenLoop.inFlightMax(sizeBytes) : outstanding;
    }

    /** Returns a copy with another measured time and no settling time. */
    public LoadSpec withSpan(long millis) {
        return new LoadSpec(operation, sizeBytes, outstanding, ratePerSecond, 0, millis);
    }

    /** Returns the concurrency or rate as text, such as {@code 16} or {@code 5000/s}. */
    public String loadLabel() {
        return isOpenLoop() ? ratePerSecond + "/s" : Integer.toString(outstanding);
    }

    /** Returns the name of the load for progress lines. */
    public String title() {
        return operation.label() + " " + sizeBytes + " B "
                + (isOpenLoop() ? "at " + loadLabel() : outstanding + " outstanding");
    }

    /** Encodes the load without spaces, as the argument of {@code BenchNode}'s {@code load} request. */
    public String encode() {
        return operation.label() + ":" + sizeBytes + ":" + outstanding + ":" + ratePerSecond + ":" + settleMillis + ":"
                + spanMillis;
    }

    public static LoadSpec parse(String text) {
        String[] fields = text.split(":", -1);
        checkArgument(fields.length == 6, "load: '" + text + "' does not have six fields");
        return new LoadSpec(
                Operation.valueOf(fields[0].toUpperCase(Locale.ROOT)),
                Integer.parseInt(fields[1]),
                Integer.parseInt(fields[2]),
                Long.parseLong(fields[3]),
                Long.parseLong(fields[4]),
                Long.parseLong(fields[5]));
    }
}
