// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.mutants;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.build.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that a reader can look up each hazard code that a planted bug, a comment or a transcript cites. */
class HazardCodesTest {

    private static final Pattern CODE = Pattern.compile("\\b[SPRMCV]\\d{1,2}\\b");
    private static final Pattern CITATION =
            Pattern.compile("([Hh]azards? |\\()" + CODE + "((, | and | to )" + CODE + ")*");
    private static final Pattern COMMENT = Pattern.compile("(?m)(?:^ *(?:/?\\*+|#)|//) (.*)");
    private static final Pattern DEFINITION = Pattern.compile("(?m)^\\| (\\w+) \\| [^|\\n]+ \\|$");

    @Test
    void everyCitedCodeIsDefined() throws IOException {
        Map<String, String> undefined = new TreeMap<>();
        Ledger.all().forEach(mutant -> undefined.put(mutant.hazard(), mutant.id()));
        for (String module : Repository.MODULES) {
            try (Stream<Path> files = Files.walk(Repository.ROOT.resolve(module).resolve("src"))) {
                for (Path file : files.filter(each -> each.toString().matches(".*\\.(java|txt)"))
                        .toList()) {
                    citedIn(Files.readString(file)).forEach(code -> undefined.put(code, file.toString()));
                }
            }
        }
        DEFINITION.matcher(Files.readString(LedgerPage.PAGE)).results().forEach(row -> undefined.remove(row.group(1)));
        assertEquals(Map.of(), undefined, "define these codes in " + LedgerPage.PAGE);
    }

    @Test
    void citationsAreFoundAcrossLinesAndOnlyInComments() {
        String source = "/** Hazards S1, S12 and\n * R5. The P99 latency. */\nprint(P50); // a lost disk (S18)";
        assertEquals(List.of("S1", "S12", "R5", "S18"), citedIn(source));
    }

    private static List<String> citedIn(String source) {
        String comments =
                COMMENT.matcher(source).results().map(line -> line.group(1)).collect(Collectors.joining(" "));
        return CITATION.matcher(comments)
                .results()
                .flatMap(citation -> CODE.matcher(citation.group()).results())
                .map(MatchResult::group)
                .toList();
    }
}
