// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.examples.kv.CapturedText;
import io.paxos.examples.kv.CommandSetup;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

@Tag("slow")
class ComparisonCommandTest {

    private static final Path PAGE = Path.of("..", "docs", "reference", "which-protocol.md");
    private static final Pattern EXAMPLE = Pattern.compile("paxos-kv.jar simulate ([^`]*)```\\s+```text\n([^`]*)```");
    private static final Pattern WORD = Pattern.compile("[\"']([^\"']*)[\"']|[^\\s\\\\]+");

    private static String run(int expectedCode, String line) {
        StringWriter text = new CapturedText();
        String[] words = WORD.matcher(line)
                .results()
                .map(word -> word.group(1) == null ? word.group() : word.group(1))
                .toArray(String[]::new);
        int code = CommandSetup.applyTo(new CommandLine(new SimulateCommand()))
                .setOut(new PrintWriter(text))
                .setErr(new PrintWriter(text))
                .execute(words);
        assertEquals(expectedCode, code, text::toString);
        return text.toString();
    }

    @Test
    void documentedTablesAreTheOutputOfTheirCommands() throws IOException {
        String page = Files.readString(PAGE);
        assertEquals(3, EXAMPLE.matcher(page).results().count());
        String current = EXAMPLE.matcher(page)
                .replaceAll(example -> Matcher.quoteReplacement(page.substring(example.start(), example.start(2))
                        + run(0, example.group(1)).split("\n\n", -1)[1] + "\n```"));
        if (Boolean.getBoolean("tables.rewrite")) {
            Files.writeString(PAGE, current);
        }
        assertTrue(page.equals(current), "run with -Dtables.rewrite=true, and review the text of " + PAGE);
    }

    /** The text of the page varies one flag of a documented command, and states the median that results. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            1 | --rate 2       | --rate 20                          | (?s)\\nfast .*?us | the median in `us` is %s ms
            1 | --rate 2       | --rate 20                          | (?s)\\nmulti .*?us | against %s ms for Multi-Paxos
            2 | --conflicts 10 | --conflicts 100                    | \\nepaxos | its median is %s ms
            2 | --conflicts 10 | --conflicts 100 --answer-at-commit | \\nepaxos | and leaves %s ms
            """)
    void documentedMediansAreThoseOfTheirFlags(int example, String flag, String otherFlag, String row, String sentence)
            throws IOException {
        String page = Files.readString(PAGE);
        String command = EXAMPLE.matcher(page).results().toList().get(example).group(1);

        Matcher median = Pattern.compile(row + " +([\\d.]+)").matcher(run(0, command.replace(flag, otherFlag)));

        assertTrue(median.find());
        String expected = sentence.formatted(String.format(Locale.ROOT, "%,.0f", Double.parseDouble(median.group(1))));
        assertTrue(page.replace('\n', ' ').contains(expected), expected);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--protocol fast,basic --nodes 4 --clients 2 --drop 0.1 | fast: quorums 3,3,3",
                "--protocol fast --quorums 5,1 --rate 50 --faults drawn | fast: quorums 5,1,3",
                "--regions \"a:n1 b:n2 a-b=9ms\" --quorums 1,2 | flexible: quorums 1,2",
                "--protocol epaxos --nodes 7 --conflicts 30 --answer-at-commit | epaxos: quorums 4,4,5",
                "--quorums 4,2 --operations 10 --faults none | flexible(4,2)",
                "--nodes 1 --operations 10 --heartbeat 20ms --election-timeout 1s | =20, electionTimeoutMinMillis=1000,"
            })
    void flagsTakeEffectAndAreReplayed(String flags, String expected) {
        String output = run(0, flags + " --duration 200ms");

        assertTrue(output.contains(expected), output);
        assertEquals(output, run(0, output.replaceFirst("(?s).*replay: .*? simulate ", "")));
    }

    @Test
    void reportHasTheFiguresOfEachRegion(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("reports/regions.html");
        String output = run(0, "--regions 'eu:n1,n2 us:n3 eu-us=80ms' --rate 10 --report '" + file + "'");

        String median = output.replaceFirst("(?s).*\n  us +(\\S+).*", "$1");
        assertEquals(83, Double.parseDouble(median), 2);
        assertTrue(Files.readString(file).split("Clients in us", -1)[1].contains("<th>multi</th><td>" + median + "<"));
    }

    @Test
    void searchPrintsOnlyItsVerdict() {
        assertEquals(
                "verdict: every property held in 2 seeds of [fast]",
                run(0, "--protocol fast --seeds 2 --duration 50ms").strip());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "--protocol raft | --protocol: 'raft' is none of basic, multi, flexible, fast, epaxos, all",
                "--protocol epaxos --conflicts 101 | --conflicts: 101 is outside",
                "--protocol multi --conflicts 5 | --conflicts: only epaxos depends on conflicts",
                "--answer-at-commit | --answer-at-commit: only epaxos depends on conflicts",
                "--protocol all --nodes 3-5 | --nodes: a comparison needs one number",
                "--protocol all --quorums 3,2 | must exceed 5 voters",
                "--nodes 5-6 --quorums 4,2 | must exceed 6 voters",
                "--protocol multi --quorums 4,2 | --quorums: basic, multi and epaxos use majorities",
                "--protocol all --faults BIT_FLIPS | --faults: a comparison cannot inject BIT_FLIPS",
                "--protocol all --duration 0s | --duration: a comparison needs at least 1ms",
                "--protocol all --duration 1h | --duration: the clients could submit more than",
                "--protocol all --clients 0 | --clients: 0 is outside",
                "--protocol all --keys 2 | --keys: not with --protocol",
                "--clients 2 | --clients: only with --protocol",
                "--heartbeat 200ms | at least three heartbeats",
                "--regions '' | --regions: '' is neither a region",
                "--regions <b>:n1 | is neither a region",
                "--regions a-b=1ms | name at least one region",
                "--regions 'a:n1 b:n2' | add one such as a-b=80ms",
                "--regions 'a:n1 b:n1' | n1 is listed twice",
                "--regions 'a:n1 a:n2' | the region a is listed twice",
                "--regions a:n1,n3 | n2 is in no region",
                "--regions a:n8 | n8 is not among n1..n7",
                "--regions a:n1 --nodes 3 | --nodes: 3 differs",
                "--regions 'a:n1 b:n2 a-c=1ms' | must join two of the regions a, b",
                "--regions 'a:n1 b:n2 a-b=80' | is not a round trip",
                "--regions 'a:n1 b:n2 a-b=11s' | 0ms..10s",
                "--regions 'a:n1 b:n2 a-b=1ms b-a=2ms' | b-a is listed twice",
                "--regions 'a:n1 b:n2 a-b=1s' --heartbeat 50ms --election-timeout 300ms | must exceed the round trip",
                "--regions 'a:n1 b:n2 a-b=1s' --election-timeout 300ms | must exceed the round trip"
            })
    void invalidFlagsAreRefusedWithTheRule(String flags, String rule) {
        String message = run(2, flags).lines().findFirst().orElseThrow();

        assertTrue(message.contains(rule), message);
    }
}
