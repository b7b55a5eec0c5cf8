// SPDX-License-Identifier: Apache-2.0
package io.paxos.cost;

import java.util.Locale;

/**
 * An upper bound on one cost.
 *
 * @param what the load and the measured component
 * @param unit the unit, such as {@code bytes allocated per command}
 * @param most the limit, about 1.3 times the recorded cost
 * @param look the code to inspect if the cost exceeds the limit
 */
public record Bound(String what, String unit, double most, String look) {

    boolean allows(double measured) {
        return measured <= most;
    }

    /** Returns a failure message with the measured cost, the limit, and the code to inspect. */
    String explain(double measured) {
        return String.format(
                Locale.ROOT,
                "%s: %s %s, the bound is %s; look at %s",
                what,
                Costs.number(measured),
                unit,
                Costs.number(most),
                look);
    }
}
