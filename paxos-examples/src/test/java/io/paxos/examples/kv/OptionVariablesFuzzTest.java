// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;

/** Fuzzes the environment of {@code server}. In {@code mvn verify}, Jazzer runs only the seeds. */
class OptionVariablesFuzzTest {

    private static final CommandLine ROOT = Main.commandLine(Map.of(), "server");

    /** Each seed has the form {@code NAME=value}, without the prefix and with a zero byte between two variables. */
    static Stream<byte[]> environments() {
        return Stream.of("ID=n1\0JOIN=true\0HOST=a b\n", "PORT=tcp://a:1\0PORT_1_TCP_ADDR=a\0X=", "JOIN=1", "PORT=2")
                .map(text -> text.getBytes(StandardCharsets.UTF_8));
    }

    @MethodSource("environments")
    @FuzzTest(maxDuration = "2m")
    void variableAddsAtMostOneKnownOption(byte[] content) {
        Map<String, String> environment = new HashMap<>();
        for (String variable : new String(content, StandardCharsets.UTF_8).split("\0", -1)) {
            String[] parts = variable.split("=", 2);
            environment.put("PAXOS_KV_" + parts[0], parts[parts.length - 1]);
        }
        OptionVariables variables = new OptionVariables(environment);
        List<String> arguments;
        try {
            arguments = variables.addTo(List.of("server", "--port=1"), ROOT);
        } catch (IllegalArgumentException refused) {
            assertTrue(refused.getMessage().matches("PAXOS_KV_\\w+ must be true or false"), refused::toString);
            return;
        }
        assertTrue(arguments.size() <= environment.size() + 2, arguments::toString);
        assertEquals(
                List.of("--port=1"),
                arguments.stream().filter(word -> word.startsWith("--port=")).toList());
        for (String word : variables.words()) {
            String option = word.substring(0, word.indexOf('='));
            assertTrue(
                    ROOT.getSubcommands()
                            .get("server")
                            .getCommandSpec()
                            .optionsMap()
                            .containsKey(option),
                    word);
            assertTrue(variables.explainUsage(option + ": wrong").contains(option + " comes from PAXOS_KV_"), word);
        }
    }
}
