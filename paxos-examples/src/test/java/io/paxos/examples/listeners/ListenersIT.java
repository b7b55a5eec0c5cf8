// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.listeners;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.abort;

import io.paxos.build.Prerequisites;
import io.paxos.examples.kv.Tools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Shows that no port serves a caller without a credential. A new listener needs an entry in {@link Listener}. */
class ListenersIT {
    private static final List<String> MODULES =
            List.of("paxos-core", "paxos-core/simulation", "paxos-transport-netty", "paxos-examples");

    private static final Pattern OPENS_A_PORT =
            Pattern.compile("new ServerBootstrap\\b|ServerSocket(Factory|Channel)?\\.(open|get)"
                    + "|new ServerSocket\\b|createServerSocket|\\bHttps?Server\\b"
                    + "|Datagram(Socket|Channel)|JMXConnectorServer");

    private static final List<String> ISOLATED = List.of(
            "unshare", "--map-root-user", "--net", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc");

    @Test
    void eachClassThatOpensAPortIsListed() throws IOException {
        Set<String> listed = new TreeSet<>(Listener.ON_LOOPBACK);
        Stream.of(Listener.values()).forEach(listener -> listed.add(listener.owner));
        Set<String> found = new TreeSet<>();
        for (String module : MODULES) {
            try (Stream<Path> files = Files.walk(Path.of("..", module, "src", "main", "java"))) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    if (OPENS_A_PORT.matcher(Files.readString(file)).find()) {
                        found.add(String.valueOf(file.getFileName()).replace(".java", ""));
                    }
                }
            }
        }
        assertEquals(listed, found);
    }

    @ParameterizedTest
    @EnumSource(ListenersPlay.Program.class)
    @Tag("slow")
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void aCallerWithoutACredentialReadsAndChangesNothing(ListenersPlay.Program program, @TempDir Path home)
            throws Exception {
        Tools.skipUnlessOnLinux();
        Tools.Run probe =
                Tools.run(isolated("ip", "link", "add", "near", "type", "veth").toArray(String[]::new));
        if (!probe.isFine()) {
            abort("it needs iproute2 and Linux namespaces: " + probe.output());
        }
        String jar = System.getProperty("kv.jar", "");
        if (jar.isEmpty()) {
            Prerequisites.missing("the property kv.jar is not set; run the test with mvn verify");
        }
        Path output = home.resolve("play.log");
        Process play = new ProcessBuilder(isolated(
                        ServerMachine.JAVA,
                        "-XX:TieredStopAtLevel=1",
                        "-XX:-UsePerfData",
                        "-cp",
                        System.getProperty("java.class.path"),
                        ListenersPlay.class.getName(),
                        program.name(),
                        home.toString(),
                        Path.of(jar).toAbsolutePath().toString()))
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertTrue(play.waitFor(9, TimeUnit.MINUTES), "the play has not ended");
        } finally {
            play.destroyForcibly().waitFor();
        }
        assertEquals(0, play.exitValue(), Files.readString(output));
    }

    private static List<String> isolated(String... command) {
        return Stream.concat(ISOLATED.stream(), Stream.of(command)).toList();
    }
}
