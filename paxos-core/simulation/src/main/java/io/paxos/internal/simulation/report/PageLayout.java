// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.report;

import io.paxos.model.NodeId;
import java.util.List;

/**
 * The horizontal layout of the {@link SpaceTimeDiagram}, in pixels. From left to right: the time axis, the chosen
 * (committed) slots, one lane (vertical line) per node, and the clients' columns.
 */
record PageLayout(List<NodeId> nodes, int columns) {

    static final double TOP = 14;
    static final double AXIS_X = 84;

    /** The column that shows chosen (committed) slots. */
    static final double CHOSEN_X = 150;

    private static final double FIRST_LANE_X = 215;
    private static final double COLUMN_WIDTH = 21; // fits a heading such as "c12"

    /** Returns the x coordinate of the node's vertical line. */
    double laneX(NodeId node) {
        return FIRST_LANE_X + laneDistance() * nodes.indexOf(node);
    }

    double laneDistance() {
        return nodes.size() <= 3 ? 230 : nodes.size() <= 5 ? 175 : 140;
    }

    double lanesEnd() {
        return FIRST_LANE_X + laneDistance() * Math.max(0, nodes.size() - 1) + 100;
    }

    double columnX(int index) {
        return lanesEnd() + 30 + COLUMN_WIDTH * index;
    }

    double width() {
        return Math.max(columnX(columns) + 10, lanesEnd() + 120);
    }
}
