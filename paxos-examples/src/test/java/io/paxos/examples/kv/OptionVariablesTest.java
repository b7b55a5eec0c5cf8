// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/** {@code server} reads its options from the environment. */
class OptionVariablesTest {

    /** What Kubernetes sets for the services {@code paxos-kv} and {@code paxos-kv-admin}. */
    static final Map<String, String> SERVICE_LINKS = Map.of(
            "PAXOS_KV_SERVICE_HOST", "10.96.0.7",
            "PAXOS_KV_SERVICE_PORT", "7001",
            "PAXOS_KV_SERVICE_PORT_REDIS", "7001",
            "PAXOS_KV_PORT", "tcp://10.96.0.7:7001",
            "PAXOS_KV_PORT_7001_TCP", "tcp://10.96.0.7:7001",
            "PAXOS_KV_PORT_7001_TCP_PROTO", "tcp",
            "PAXOS_KV_PORT_7001_TCP_PORT", "7001",
            "PAXOS_KV_PORT_7001_TCP_ADDR", "10.96.0.7",
            "PAXOS_KV_ADMIN_SERVICE_HOST", "10.96.0.8",
            "PAXOS_KV_ADMIN_PORT", "tcp://10.96.0.8:8080");

    @TempDir
    private Path home;

    @Test
    void everyVisibleOptionHasAVariable() {
        CommandLine root = Main.commandLine(Map.of(), "server");
        for (OptionSpec option :
                root.getSubcommands().get("server").getCommandSpec().options()) {
            String name = option.longestName();
            String variable = "PAXOS_KV" + name.substring(1).replace('-', '_').toUpperCase(Locale.ROOT);
            boolean isExcluded = List.of("--help", "--version", "--parent").contains(name);
            assertEquals(
                    isExcluded ? List.of("server") : List.of("server", name + "=true"),
                    new OptionVariables(Map.of(variable, "true")).addTo(List.of("server"), root));
        }
    }

    @Test
    void aWitnessReadsTheVariablesOfItsOptions() {
        ParseResult parsed = parse(environment("NO_FORMAT=true", "MEMBER_TLS=required"), "witness");

        assertTrue(parsed.matchedOptionValue("--no-format", false));
        assertTrue(parsed.hasMatchedOption("--member-tls"));
    }

    @Test
    void commandLineAndArgumentFilesWin() throws Exception {
        Path file = Files.writeString(home.resolve("arguments"), "--host=b");
        ParseResult parsed = parse(
                environment("PORT=no number", "HOST=a", "NO_FORMAT=true", "SNAPSHOT_EVERY=7"),
                "server",
                "--port",
                "2",
                "@" + file,
                "--no-format=false");

        assertEquals(2, parsed.matchedOptionValue("--port", 0));
        assertEquals("b", parsed.matchedOptionValue("--host", ""));
        assertFalse(parsed.matchedOptionValue("--no-format", true));
        assertEquals(7L, parsed.matchedOptionValue("--snapshot-every", 0L));
    }

    @Test
    void valuesAreStrippedButNotExpanded() {
        ParseResult parsed =
                parse(environment("HOST=@${sys:user.home} --join\r\n", "JOIN=false", "NO_FORMAT=TRUE\n"), "server");

        assertEquals("@${sys:user.home} --join", parsed.matchedOptionValue("--host", ""));
        assertFalse(parsed.matchedOptionValue("--join", true));
        assertTrue(parsed.matchedOptionValue("--no-format", false));
    }

    @Test
    void variablesOfKubernetesServicesAreIgnored() {
        Map<String, String> environment = environment();
        environment.putAll(SERVICE_LINKS);

        assertFalse(parse(environment, "server", "--port=1").hasMatchedOption("--admin-port"));
        CommandRun.of(environment, "server").assertFailed(2, "'--port=PORT' (PAXOS_KV_PORT is not set) (try --help)");
    }

    @Test
    void errorsNameTheVariable() {
        assertFails(2, "'x' is not an int (--port comes from PAXOS_KV_PORT)", "PORT=x");
        assertFails(2, "1..65535 (--port comes from PAXOS_KV_PORT)", "PORT=70000");
        assertFails(2, "PAXOS_KV_JOIN must be true or false", "JOIN=maybe");
        assertFails(2, "(--tls-ca comes from PAXOS_KV_TLS_CA)", "TLS_CA=");
        assertFails(4, "--no-format comes from PAXOS_KV_NO_FORMAT", "NO_FORMAT=true");
        String none = File.separator + "none.pem";
        assertFails(4, "from PAXOS_KV_TLS_CA", "TLS_CA=" + none, "TLS_KEY=" + none, "TLS_CERTIFICATE=" + none);
        assertFails(2, "PAXOS_KV_PROT matches no option", "PORT=0", "PROT=1");
    }

    @Test
    void keywordsHaveAnyCaseAndSwitchesThreeSpellings() {
        ParseResult parsed = parse(environment("STORE=Disk", "JOIN=Yes", "LOG_READS=OFF"), "server", "--no-format=on");

        assertEquals(KvStoreOptions.Medium.DISK, parsed.matchedOptionValue("--store", null));
        assertTrue(parsed.matchedOptionValue("--join", false));
        assertFalse(parsed.matchedOptionValue("--log-reads", true));
        assertTrue(parsed.matchedOptionValue("--no-format", false));
        assertTrue(CommandRun.of(environment("LOG_FORMAT=JSON", "PORT=x"), "server")
                .err()
                .startsWith("{"));
    }

    @Test
    void unreadShellSyntaxIsRefusedInEveryVariableWithFreeText() {
        for (String variable : List.of(
                "DATA=" + home.resolve("n1"),
                "USERS=" + home.resolve("users"),
                "HOST=127.0.0.1",
                "ADMIN_HOST=127.0.0.1",
                "CLUSTER_NAME=kv",
                "CLUSTER=n1=127.0.0.1:2",
                "PREFERRED_LEADERS=n1",
                "ADVERTISE=127.0.0.1:2")) {
            for (String syntax : List.of(" # note", ";", "\"", "${N}", " \\")) {
                assertFails(2, "PAXOS_KV_", "ADMIN_PORT=3", variable + syntax);
            }
        }
        assertFails(2, "--host: '127.0.0.1:7001' is not a host name", "HOST=127.0.0.1:7001");
        assertFails(2, "--admin-host: 'localhost:80' is not a host name", "ADMIN_PORT=3", "ADMIN_HOST=localhost:80");
    }

    @Test
    void errorIsJsonIfTheVariableSaysSo() {
        String error = CommandRun.of(environment("LOG_FORMAT=json", "PORT=x"), "server")
                .err();
        assertTrue(error.startsWith("{") && error.contains("PAXOS_KV_PORT"), error);
    }

    @Test
    void helpAndOtherCommandsIgnoreTheVariables() {
        Map<String, String> wrong = environment("JOIN=maybe");

        assertTrue(CommandRun.of(wrong, "server", "--help").assertSucceeded().contains("PAXOS_KV_ID"));
        CommandRun.of(wrong, "backup").assertFailed(2, "--data");
    }

    private void assertFails(int exitCode, String part, String... variables) {
        CommandRun.of(environment(variables), "server").assertFailed(exitCode, part);
    }

    private static ParseResult parse(Map<String, String> environment, String... arguments) {
        return Main.commandLine(environment, arguments).parseArgs(arguments).subcommand();
    }

    /** Returns the required variables and the given ones, which lack the prefix. */
    private Map<String, String> environment(String... more) {
        Map<String, String> variables = new HashMap<>(Map.of(
                "PAXOS_KV_ID", "n1",
                "PAXOS_KV_CLUSTER", "n1=127.0.0.1:2",
                "PAXOS_KV_DATA", home.resolve("n1").toString(),
                "PAXOS_KV_PORT", "1"));
        for (String variable : more) {
            String[] parts = variable.split("=", 2);
            variables.put("PAXOS_KV_" + parts[0], parts[1]);
        }
        return variables;
    }
}
