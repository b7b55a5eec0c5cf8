// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.report;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/** Tracks the space that the diagram's labels occupy, so that no two overlap. Important labels are placed first. */
final class LabelLayout {

    /** The height of a line, in pixels. It fits the largest font of the diagram. */
    static final double LINE_HEIGHT = 14;

    /** The width of a character as a share of the font size. It is generous, because the browser chooses the font. */
    private static final double CHARACTER_WIDTH = 0.72;

    private record Extent(double left, double right) {}

    private final TreeMap<Double, List<Extent>> byBaseline = new TreeMap<>();

    static double widthOf(String text, double fontSize) {
        return text.length() * fontSize * CHARACTER_WIDTH;
    }

    /** Reserves the space for a label if it is free, and returns whether it was. */
    boolean tryPlace(double left, double width, double baseline) {
        boolean isFree =
                byBaseline.subMap(baseline - LINE_HEIGHT, false, baseline + LINE_HEIGHT, false).values().stream()
                        .flatMap(List::stream)
                        .noneMatch(other -> other.left < left + width && left < other.right);
        if (isFree) {
            byBaseline.computeIfAbsent(baseline, _ -> new ArrayList<>()).add(new Extent(left, left + width));
        }
        return isFree;
    }

    /** Reserves the first free space at or below the baseline, and returns its baseline. */
    double place(double left, double width, double baseline) {
        double candidate = baseline;
        while (!tryPlace(left, width, candidate)) {
            candidate += 2;
        }
        return candidate;
    }

    double lowestBaseline() {
        return byBaseline.isEmpty() ? 0 : byBaseline.lastKey();
    }
}
