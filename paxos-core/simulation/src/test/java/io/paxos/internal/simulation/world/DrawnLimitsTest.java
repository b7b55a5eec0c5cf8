// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.world;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.build.Repository;
import io.paxos.internal.group.exchange.ExchangeLimits;
import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A bound that no run reaches can hide a relief that waits behind it. */
class DrawnLimitsTest {
    private static final Pattern LIMIT = Pattern.compile("static final \\w+ (\\w*(?:MAX|LIMIT|CAPACITY)\\w*) =");

    /** No work is refused or waits at these. */
    private static final Set<String> HARMLESS = Set.of("REASON_CHARS_MAX", "DOUBLINGS_MAX", "SAMPLES_MAX");

    @Test
    void everyLimitIsTinyInManyRuns() throws ReflectiveOperationException {
        var random = new SplittableRandom(1);
        List<ExchangeLimits> drawn =
                Stream.generate(() -> DrawnLimits.draw(random)).limit(200).toList();
        for (RecordComponent limit : ExchangeLimits.class.getRecordComponents()) {
            long standard = valueOf(limit, ExchangeLimits.STANDARD);
            long tinyMax = Math.min(standard / 2, limit.getName().contains("Bytes") ? 300 : 4);
            int runs = 0;
            for (ExchangeLimits each : drawn) {
                runs += valueOf(limit, each) <= tinyMax ? 1 : 0;
            }
            assertTrue(runs >= 20, "DrawnLimits must draw tiny values for " + limit.getName());
        }
    }

    private static long valueOf(RecordComponent limit, ExchangeLimits limits) throws ReflectiveOperationException {
        return ((Number) limit.getAccessor().invoke(limits)).longValue();
    }

    @Test
    void theExchangeHasNoLimitOutsideOfTheDrawnOnes() throws IOException {
        Set<String> constants = new TreeSet<>();
        for (String layer : List.of("group/exchange", "host/courier")) {
            try (Stream<Path> files = Files.list(Repository.CORE.resolve("src/main/java/io/paxos/internal/" + layer))) {
                for (Path file : files.toList()) {
                    LIMIT.matcher(Files.readString(file)).results().forEach(found -> constants.add(found.group(1)));
                }
            }
        }

        assertEquals(HARMLESS, constants, "a new bound belongs in ExchangeLimits, where the simulator draws it");
    }
}
