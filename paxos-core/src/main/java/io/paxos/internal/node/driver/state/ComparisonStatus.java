// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.state;

import org.jspecify.annotations.Nullable;

/**
 * What a {@link StateComparison} knows at one moment.
 *
 * @param difference the currently reported difference from another member, or null
 * @param reasonToWithhold why this member answers nothing from its state, or null
 * @param isPending whether commands are not compared yet, or answers are in flight
 */
public record ComparisonStatus(
        @Nullable StateDifference difference, @Nullable String reasonToWithhold, boolean isPending) {

    public static final ComparisonStatus NONE = new ComparisonStatus(null, null, false);
}
