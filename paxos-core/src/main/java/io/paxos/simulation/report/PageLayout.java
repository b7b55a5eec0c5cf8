// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.report;

import io.paxos.model.NodeId;
import java.util.List;

/**
 * The horizontal layout of the {@link SpaceTimeDiagram}, in pixels. From left to right: the time axis, the chosen
 * (committed) slots, one lane (vertical line) per node, and the clients' columns.
 */
final class PageLayout {

    static final double TOP = 14;
    static final double AXIS_X = 84;
    private static final double CHOSEN_X = 150;
    private static final double FIRST_LANE_X = 215;
    private static final double COLUMN_WIDTH = 21; // fits a heading such as "c12"

    private final List<NodeId> nodes;
    private final double laneDistance;
    private final int columns;

    PageLayout(List<NodeId> nodes, int columns) {
        this.nodes = nodes;
        this.laneDistance = nodes.size() <= 3 ? 230 : nodes.size() <= 5 ? 175 : 140;
        this.columns = columns;
    }

    /** Returns the x coordinate of the node's vertical line. */
    double laneX(NodeId node) {
        return FIRST_LANE_X + laneDistance * nodes.indexOf(node);
    }

    double laneDistance() {
        return laneDistance;
    }

    /** Returns the x coordinate of the column that shows chosen (committed) slots. */
    double chosenX() {
        return CHOSEN_X;
    }

    double lanesEnd() {
        return FIRST_LANE_X + laneDistance * Math.max(0, nodes.size() - 1) + 100;
    }

    double columnX(int index) {
        return lanesEnd() + 30 + COLUMN_WIDTH * index;
    }

    double width() {
        return Math.max(columnX(columns) + 10, lanesEnd() + 120);
    }
}
