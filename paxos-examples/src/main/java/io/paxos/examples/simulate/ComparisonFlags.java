// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.simulate;

import static io.paxos.examples.cli.BadFlagException.checkFlag;
import static io.paxos.examples.cli.BadFlagException.readFlags;

import io.paxos.examples.cli.BadFlagException;
import io.paxos.internal.simulation.Regions;
import io.paxos.internal.simulation.SimulationOptions;
import io.paxos.internal.simulation.comparison.Conflicts;
import io.paxos.internal.simulation.comparison.PaxosVariant;
import io.paxos.internal.simulation.comparison.ProtocolComparison;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Converts flags into a {@link ProtocolComparison}, and back into a replay command. */
final class ComparisonFlags {

    private static final int NODES_DEFAULT = 5;

    @Option(names = "--protocol", paramLabel = "LIST")
    private @Nullable String protocols;

    @Option(names = "--regions", paramLabel = "TEXT")
    private @Nullable String regions;

    @Option(names = "--clients", paramLabel = "N")
    private @Nullable Integer clients;

    @Option(names = "--conflicts", paramLabel = "PERCENT")
    private @Nullable Integer conflictPercent;

    @Option(names = "--answer-at-commit")
    private boolean answersAtCommit;

    /** Returns whether the flags ask for a comparison. */
    boolean isRequested() {
        boolean requested = protocols != null || regions != null;
        checkFlag(requested || clients == null, "--clients: only with --protocol or --regions");
        if (!requested) {
            requireNoConflictFlags();
        }
        return requested;
    }

    private void requireNoConflictFlags() {
        if (conflictPercent != null || answersAtCommit) {
            throw new BadFlagException((answersAtCommit ? "--answer-at-commit" : "--conflicts")
                    + ": only epaxos depends on conflicts; add it to --protocol");
        }
    }

    Conflicts conflicts(List<PaxosVariant> variants) {
        if (!variants.contains(PaxosVariant.EPAXOS)) {
            requireNoConflictFlags();
        }
        int percent = conflictPercent == null ? Conflicts.ALL.percent() : conflictPercent;
        return readFlags("--", () -> new Conflicts(percent, !answersAtCommit));
    }

    List<PaxosVariant> variants(RunOptions runOptions) {
        boolean hasQuorums = runOptions.protocol().hasQuorums();
        if (protocols == null) {
            return List.of(hasQuorums ? PaxosVariant.FLEXIBLE : PaxosVariant.MULTI);
        }
        List<PaxosVariant> variants = new ArrayList<>();
        for (String word : protocols.split(",", -1)) {
            String name = word.strip().toLowerCase(Locale.ROOT);
            List<PaxosVariant> matches = Stream.of(PaxosVariant.values())
                    .filter(variant -> name.equals("all") || name.equals(variant.toString()))
                    .toList();
            checkFlag(
                    !matches.isEmpty(),
                    "--protocol: '" + word + "' is none of basic, multi, flexible, fast, epaxos, all");
            variants.addAll(matches);
        }
        if (hasQuorums && !variants.contains(PaxosVariant.FLEXIBLE) && !variants.contains(PaxosVariant.FAST)) {
            throw new BadFlagException(
                    "--quorums: basic, multi and epaxos use majorities; add flexible or fast to --protocol");
        }
        return variants.stream().distinct().toList();
    }

    ProtocolComparison toComparison(RunOptions runOptions) {
        try {
            Regions placement = regions == null ? Regions.local(NODES_DEFAULT) : Regions.parse(regions);
            SimulationOptions options =
                    runOptions.toOptions(ProtocolComparison.optionsFor(placement), ProtocolComparison.faultClasses());
            int nodes = options.nodesMin();
            checkFlag(nodes == options.nodesMax(), "--nodes: a comparison needs one number, not a range");
            if (regions != null && nodes != placement.nodes()) {
                throw new BadFlagException(
                        "--nodes: " + nodes + " differs from the " + placement.nodes() + " nodes of --regions");
            }
            ProtocolComparison comparison = new ProtocolComparison(
                    regions == null ? Regions.local(nodes) : placement,
                    runOptions.protocol().hasQuorums() ? runOptions.protocol().quorums(nodes) : null,
                    clients == null ? nodes : clients,
                    runOptions.hasLoad() ? 1_000.0 * options.operations() / options.safetyMillis() : 0,
                    options);
            variants(runOptions).forEach(comparison::validate);
            return comparison;
        } catch (IllegalArgumentException invalid) {
            // The library's messages begin with the name of the setting, which is also the name of the flag.
            throw new BadFlagException("--" + invalid.getMessage());
        }
    }

    String replayLine(RunOptions runOptions, ProtocolComparison comparison, long seed) {
        return runOptions.replayLine(seed, comparison.options(), runOptions.hasLoad()) + " --protocol "
                + variants(runOptions).stream().map(PaxosVariant::toString).collect(Collectors.joining(","))
                + (clients == null ? "" : " --clients " + clients)
                + (conflictPercent == null ? "" : " --conflicts " + conflictPercent)
                + (answersAtCommit ? " --answer-at-commit" : "")
                + (regions == null ? "" : " --regions '" + comparison.regions() + "'");
    }
}
