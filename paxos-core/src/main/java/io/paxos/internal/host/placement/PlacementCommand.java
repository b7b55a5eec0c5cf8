// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.placement;

import java.util.List;

/** A command in the log of group 0. */
public sealed interface PlacementCommand permits Plan, PlacementCommand.Reports, PlacementCommand.EnableExchange {
    /** Sets {@link Placement#hasExchange}. An earlier release stops at this command. */
    record EnableExchange() implements PlacementCommand {}

    /** Reports of one host. Each is checked separately. */
    record Reports(List<Report> reports) implements PlacementCommand {
        public Reports {
            reports = List.copyOf(reports);
        }
    }
}
