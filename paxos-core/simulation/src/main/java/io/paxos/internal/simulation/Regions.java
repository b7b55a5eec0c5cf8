// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation;

import io.paxos.internal.simulation.world.RegionMap;
import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Places the nodes of a simulated cluster in regions, with a round-trip time for each pair of regions. Each direction
 * takes half of that time, in addition to the delay of the local network. Immutable.
 */
public final class Regions {

    private static final String NAME = "([A-Za-z][\\w-]{0,31})";
    private static final Pattern REGION = Pattern.compile(NAME + ":(n[1-9]\\d{0,3}(?:,n[1-9]\\d{0,3}){0,99})");
    private static final Pattern LINK = Pattern.compile("([\\w-]+)=(\\d{1,9})(ms|s)");
    private static final long ROUND_TRIP_MILLIS_MAX = 10_000;

    private final List<String> names = new ArrayList<>();
    private final TreeMap<NodeId, Integer> regionByNode = new TreeMap<>();
    private final long[][] roundTripMillis;
    private final String text;

    private Regions(List<String> words) {
        text = String.join(" ", words);
        words.stream().filter(word -> !word.contains("=")).forEach(this::addRegion);
        if (names.isEmpty()) {
            throw invalid("name at least one region, such as eu:n1,n2");
        }
        for (int number = 1; number <= nodes(); number++) {
            if (!regionByNode.containsKey(new NodeId(number))) {
                throw invalid("n" + number + " is in no region; number the nodes from n1 without gaps");
            }
        }
        roundTripMillis = new long[names.size()][names.size()];
        for (int region = 0; region < names.size(); region++) {
            Arrays.fill(roundTripMillis[region], -1);
            roundTripMillis[region][region] = 0;
        }
        words.stream().filter(word -> word.contains("=")).forEach(this::addLink);
        for (int a = 0; a < names.size(); a++) {
            for (int b = a + 1; b < names.size(); b++) {
                if (roundTripMillis[a][b] < 0) {
                    throw invalid(
                            "each pair of regions needs a round trip; add one such as " + pairName(a, b) + "=80ms");
                }
            }
        }
    }

    /**
     * Parses a text such as {@code eu:n1,n2 us:n3 eu-us=80ms}. The nodes must be n1 to at most n7, each in one region.
     * Each pair of regions needs a round trip of at most 10 s.
     *
     * @throws IllegalArgumentException if the text breaks one of these rules
     */
    public static Regions parse(String text) {
        return new Regions(List.of(text.strip().split("\\s+", -1)));
    }

    /**
     * Returns one region with all nodes.
     *
     * @throws IllegalArgumentException unless there are 1 to 7 nodes
     */
    public static Regions local(int nodes) {
        if (nodes < 1 || nodes > SimulationOptions.NODES_MOST) {
            throw invalid(nodes + " nodes are outside the allowed range 1.." + SimulationOptions.NODES_MOST);
        }
        return parse(IntStream.rangeClosed(1, nodes)
                .mapToObj(number -> "n" + number)
                .collect(Collectors.joining(",", "local:", "")));
    }

    private void addRegion(String word) {
        Matcher region = REGION.matcher(word);
        if (!region.matches()) {
            throw invalid("'" + word + "' is neither a region such as eu:n1,n2 nor a round trip such as eu-us=80ms");
        }
        if (names.contains(region.group(1))) {
            throw invalid("the region " + region.group(1) + " is listed twice");
        }
        for (String name : region.group(2).split(",", -1)) {
            int number = Integer.parseInt(name.substring(1));
            if (number > SimulationOptions.NODES_MOST) {
                throw invalid(name + " is not among n1..n" + SimulationOptions.NODES_MOST);
            }
            if (regionByNode.put(new NodeId(number), names.size()) != null) {
                throw invalid(name + " is listed twice");
            }
        }
        names.add(region.group(1));
    }

    private void addLink(String word) {
        Matcher link = LINK.matcher(word);
        if (!link.matches()) {
            throw invalid("'" + word + "' is not a round trip in whole ms or s, such as eu-us=80ms");
        }
        long millis = Long.parseLong(link.group(2)) * (link.group(3).equals("s") ? 1_000 : 1);
        if (millis > ROUND_TRIP_MILLIS_MAX) {
            throw invalid(word + " is outside the allowed range 0ms..10s");
        }
        // Names can contain hyphens, so compare with all pairs instead of splitting the word.
        for (int a = 0; a < names.size(); a++) {
            for (int b = 0; b < names.size(); b++) {
                if (a != b && pairName(a, b).equals(link.group(1))) {
                    if (roundTripMillis[a][b] >= 0) {
                        throw invalid("the round trip " + pairName(a, b) + " is listed twice");
                    }
                    roundTripMillis[a][b] = millis;
                    roundTripMillis[b][a] = millis;
                    return;
                }
            }
        }
        throw invalid("'" + word + "' must join two of the regions " + String.join(", ", names));
    }

    private String pairName(int a, int b) {
        return names.get(a) + "-" + names.get(b);
    }

    private static IllegalArgumentException invalid(String reason) {
        return new IllegalArgumentException("regions: " + reason);
    }

    /** Returns the names of the regions, in the order of the text. */
    public List<String> names() {
        return List.copyOf(names);
    }

    /** Returns the number of nodes in all regions. */
    public int nodes() {
        return regionByNode.size();
    }

    /** Returns the longest round trip between two regions, or 0 with one region. */
    public long roundTripMillisMax() {
        return Arrays.stream(roundTripMillis)
                .flatMapToLong(Arrays::stream)
                .max()
                .orElse(0);
    }

    public RegionMap toMap() {
        return new RegionMap(regionByNode, roundTripMillis);
    }

    /** Returns the text that {@link #parse} accepts. */
    @Override
    public String toString() {
        return text;
    }
}
