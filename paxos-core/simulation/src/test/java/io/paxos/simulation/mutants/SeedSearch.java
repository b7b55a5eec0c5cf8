// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.mutants;

import io.paxos.cost.ThreadCosts;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Finds a seed that shows a planted bug, and that is cheap to replay.
 *
 * <p>The cost of a run is the number of bytes that it allocates. Unlike time, that does not depend on the load.
 */
final class SeedSearch {

    private static final int BLOCK_SEEDS_MAX = 64;

    /** The search for a cheaper seed may cost this many replays of the known seed. */
    private static final int REPLAYS_MAX = 6;

    private final WarmLibrary warm = new WarmLibrary();
    private final int budget;
    private final Map<RunKind, List<Run>> candidates = new EnumMap<>(RunKind.class);

    /** @param property the violated property, or null if the run was good */
    private record Run(long seed, @Nullable String property, long cost) {

        static Run of(LongFunction<String[]> library, long seed) {
            long before = ThreadCosts.allocatedHere();
            String[] violation = library.apply(seed);
            return new Run(seed, violation.length == 0 ? null : violation[0], ThreadCosts.allocatedHere() - before);
        }

        boolean shows(Mutant mutant) {
            return property != null && mutant.isShownBy(property);
        }
    }

    /**
     * Prepares the search for these bugs.
     *
     * @param budget the highest seed to try
     * @param candidateCount the highest seed that may replace a more expensive one
     */
    SeedSearch(List<Mutant> mutants, int budget, int candidateCount) {
        this.budget = budget;
        mutants.forEach(mutant -> candidates.computeIfAbsent(mutant.runs(), runs -> rank(runs, candidateCount)));
    }

    /** Tries the recorded seed, and then all seeds from 1. Throws an {@link AssertionError} if none shows the bug. */
    Kill find(Mutant mutant, @Nullable Kill recorded) throws Exception {
        Map<String, byte[]> classes = MutantLibrary.compile(mutant);
        Optional<Kill> found = warm.with(classes).flatMap(library -> findIn(library, mutant, recorded));
        // A swap cannot show a change in a static initializer.
        return found.or(() -> findIn(new MutantLibrary(new MutantLibrary.Loader(classes)), mutant, recorded))
                .orElseThrow(() -> new AssertionError(mutant.id() + " was not found in " + budget + " seeds"));
    }

    private Optional<Kill> findIn(MutantLibrary library, Mutant mutant, @Nullable Kill recorded) {
        LongFunction<String[]> changed = library.seeds(mutant.runs());
        Optional<Run> found = recorded == null ? Optional.empty() : attempt(mutant, changed, recorded.seed());
        long first = 1;
        while (found.isEmpty() && first <= budget) {
            // The first blocks are small, because most bugs show within a few seeds.
            long last = Math.min(budget, first + Math.min(first, BLOCK_SEEDS_MAX - 1));
            found = LongStream.rangeClosed(first, last)
                    .parallel()
                    .mapToObj(seed -> attempt(mutant, changed, seed))
                    .flatMap(Optional::stream)
                    .findFirst();
            first = last + 1;
        }
        return found.map(known -> cheapen(mutant, changed, known)).map(run -> new Kill(run.seed(), run.property()));
    }

    /** Returns a run that shows the bug. Its cost includes the run without the bug, because the gate replays both. */
    private static Optional<Run> attempt(Mutant mutant, LongFunction<String[]> changed, long seed) {
        Run with = Run.of(changed, seed);
        if (!with.shows(mutant)) {
            return Optional.empty();
        }
        Run without = Run.of(MutantLibrary.untouched(mutant.runs()), seed);
        return without.property() == null
                ? Optional.of(new Run(seed, with.property(), with.cost() + without.cost()))
                : Optional.empty();
    }

    /** Tries the cheapest seeds first. Bugs then share seeds, which saves runs without a bug too. */
    private Run cheapen(Mutant mutant, LongFunction<String[]> changed, Run known) {
        long spent = 0;
        for (Run without : candidates.get(mutant.runs())) {
            boolean mayBeCheaper = without.seed() != known.seed() && 2 * without.cost() < known.cost();
            if (!mayBeCheaper || spent >= REPLAYS_MAX * known.cost()) {
                break;
            }
            Run with = Run.of(changed, without.seed());
            if (with.shows(mutant) && with.cost() + without.cost() < known.cost()) {
                return with;
            }
            spent += with.cost();
        }
        return known;
    }

    private static List<Run> rank(RunKind runs, int candidateCount) {
        return LongStream.rangeClosed(1, candidateCount)
                .parallel()
                .mapToObj(seed -> Run.of(MutantLibrary.untouched(runs), seed))
                .filter(run -> run.property() == null)
                .sorted(Comparator.comparingLong(Run::cost))
                .toList();
    }
}
