// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.Accounts;
import io.paxos.HostBuilder;
import io.paxos.PaxosNode;
import io.paxos.internal.facade.RunningServers;
import io.paxos.transport.netty.ClientGuard;
import io.paxos.transport.netty.ClientRight;
import io.paxos.transport.netty.GroupGuard;
import io.paxos.transport.netty.Ports;
import io.paxos.transport.netty.client.PaxosClient;
import io.paxos.transport.netty.internal.tls.ClusterSecret;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.actuate.endpoint.SanitizableData;
import org.springframework.boot.actuate.endpoint.SanitizingFunction;
import org.springframework.boot.env.ConfigTreePropertySource;
import org.springframework.context.annotation.Bean;

/** The cluster's secret, logins, and the ports that other machines can reach. */
@Tag("slow")
class SpringSecretTest extends SpringFixture {
    private final int port = Ports.free();
    private String secret;
    private String publicPart;

    @BeforeEach
    void createSecret() throws IOException {
        secret = ClusterSecret.generate();
        publicPart = ClusterSecret.parse("test", secret).publicPart();
    }

    private void serveClients() {
        properties.putAll(Map.of("paxos.client-host", "0.0.0.0", "paxos.client-port", port));
        properties.put("paxos.remote.addresses", "127.0.0.1:" + port);
    }

    private void addLogin() {
        context.registerBean(
                ClientGuard.class,
                () -> login -> Optional.of(ClientRight.WRITE)
                        .filter(right ->
                                login.user().equals("ann") && login.password().equals("open sesame")));
        properties.putAll(Map.of("paxos.remote.user", "ann", "paxos.remote.password", "open sesame"));
    }

    private void assertClientWrites() {
        start(Accounts.class);
        assertEquals(5, deposit(context.getBean(PaxosClient.class)));
    }

    /** Also checks that no exception of the chain shows the secret's key. */
    private String refusal() {
        Throwable failure = assertThrows(RuntimeException.class, () -> start(Accounts.class));
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            assertFalse(cause.toString().contains(secret.substring(secret.length() - 20)), cause.getClass()::getName);
        }
        return new PropertyException.Analyzer().analyze(failure).getDescription();
    }

    @ParameterizedTest
    @ValueSource(strings = {"paxos.secret", "paxos.secret-file", "PAXOS_SECRET", "PAXOS_SECRET_FILE"})
    void secretAndGuardCloseAllPorts(String name) throws IOException {
        boolean isFile = name.matches("(?i).*file");
        String value = isFile ? Files.writeString(home.resolve("secret"), secret) + "\n" : secret + "\n";
        String trust =
                isFile ? Files.writeString(home.resolve("public"), publicPart).toString() : publicPart;
        if (name.startsWith("PAXOS")) {
            setVariables(Map.of(name, value, name.replace("SECRET", "REMOTE_TRUST"), trust));
        } else {
            properties.putAll(Map.of(name, value, name.replace("secret", "remote.trust"), trust));
        }
        properties.put("paxos.bind", "0.0.0.0:" + Ports.free());
        serveClients();
        addLogin();

        assertClientWrites();

        PaxosNode node = context.getBean(PaxosNode.class);
        assertFalse((RunningServers.of(node).configuration() + " " + node.health()).contains("paxos-secret-"));
    }

    @Test
    void clientPortWithoutTlsAndLoginsIsRefusedInTheWordsOfProperties() {
        serveClients();

        assertEquals(
                "paxos.client-host: other machines can reach the client port, so it needs TLS and logins. Create a"
                        + " secret with `paxos-kv secret --out cluster.secret`, and set paxos.secret-file on every"
                        + " node. Or set paxos.client-tls-bundle. Declare one bean of the type ClientGuard, which"
                        + " checks the logins. If the network protects the port, set paxos.client-open-to-all=true"
                        + " instead",
                refusal());
    }

    @Test
    void memberPortWithoutASecretIsRefusedInTheWordsOfProperties() {
        properties.put("paxos.bind", "0.0.0.0:" + Ports.free());

        String text = refusal();

        assertTrue(text.matches("paxos.secret: missing.*paxos-kv secret.*paxos.secret-file.*paxos.tls-mode.*"), text);
    }

    @Test
    void twoGuardsOfOneTypeStopTheStart() {
        properties.put("paxos.client-port", port);
        addLogin();
        for (String name : List.of("first", "second")) {
            context.registerBean(name, GroupGuard.class, () -> (login, group) -> Optional.empty());
        }

        assertEquals(
                "the client port uses one GroupGuard, but there are the beans [first, second]; mark one with @Primary",
                refusal());
    }

    @Test
    void aGroupGuardAloneStopsTheStart() {
        properties.put("paxos.client-port", port);
        context.registerBean(GroupGuard.class, () -> (login, group) -> Optional.empty());

        assertEquals("a GroupGuard bean also needs a ClientGuard bean, which checks logins", refusal());
    }

    @Test
    void aGroupGuardBeanLimitsALogin() {
        properties.remove("paxos.voters");
        properties.putAll(Map.of("paxos.groups", "2", "paxos.secret", secret, "paxos.remote.trust", publicPart));
        serveClients();
        addLogin();
        context.registerBean(
                GroupGuard.class,
                () -> (login, group) -> Optional.of(ClientRight.WRITE).filter(right -> group != 2));
        context.registerBean(PaxosCustomizer.class, OneReplica::new);
        start(Factory.class);
        PaxosClient client = context.getBean(PaxosClient.class);

        assertEquals(5, deposit(client.log(1)));
        var refused = assertThrows(RuntimeException.class, () -> deposit(client.log(2)));
        assertTrue(refused.toString().contains("NOPERM"), refused::toString);
    }

    static final class Factory {
        @Bean
        IntFunction<Accounts> machines() {
            return group -> new Accounts();
        }
    }

    private static final class OneReplica implements PaxosCustomizer {
        @Override
        public void host(HostBuilder<?> host) {
            host.replicas(1);
        }
    }

    @Test
    void onePropertyOpensTheClientPort() {
        serveClients();
        properties.put("paxos.client-open-to-all", "true");

        assertClientWrites();
    }

    @Test
    void onePropertyAllowsLoginsWithoutTls() {
        serveClients();
        addLogin();
        properties.put("paxos.client-tls-optional", "true");

        assertClientWrites();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            secret            | PUBLIC       | paxos.secret: holds the public part.*
            secret            | xSECRET      | paxos.secret: holds other text besides the secret.*
            secret            | SECRET.x     | paxos.secret: the secret is incomplete or damaged.*
            secret-file       | SECRET       | .*expected the name of a file.*paxos.secret-file.*
            secret-file       | nowhere.txt  | .*nowhere.txt: no such file.*paxos.secret-file.*
            remote.trust      | SECRET       | paxos.remote.trust: holds the secret itself.*
            remote.trust-file | SECRET       | paxos.remote.trust-file: .*expected the name of a file.*
            """)
    void mistakeGetsItsReasonWithoutTheSecret(String name, String value, String expected) {
        properties.put("paxos.remote.addresses", "127.0.0.1:" + port);
        properties.put("paxos." + name, value.replace("PUBLIC", publicPart).replace("SECRET", secret));

        String text = refusal();

        assertTrue(text.matches(expected), text);
    }

    @Test
    void secretAndItsFileReplaceEachOther() {
        properties.putAll(Map.of("paxos.secret", secret, "paxos.secret-file", "cluster.secret"));

        assertEquals("paxos.secret, paxos.secret-file: they replace each other; set only one", refusal());
    }

    @Test
    void temporaryNodeIgnoresTheSecret() {
        properties.putAll(Map.of("paxos.temporary", "true", "paxos.secret", "${NOT_IN_A_TEST}"));
        properties.putAll(Map.of("paxos.secret-file", "nowhere", "paxos.client-host", "0.0.0.0"));
        properties.put("paxos.client-port", port);

        start(Accounts.class);

        assertEquals(5, deposit(context.getBean(PaxosNode.class)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"%s\n", "%s\r\n", " %s ", "\ufeff%s\n\n"})
    void everyPropertyIgnoresWhatSurroundsItsValue(String form) throws IOException {
        serveClients();
        addLogin();
        properties.putAll(Map.of("paxos.secret", secret, "paxos.remote.trust", publicPart));
        properties.putAll(Map.of("paxos.remote.cluster", "bank", "paxos.remote.timeout", "30s"));
        properties.putAll(Map.of("paxos.election-timeout", "1s", "paxos.admin-port", "false"));
        properties.replaceAll((name, value) -> name.equals("paxos.directory") ? value : form.formatted(value));
        var tree = Files.createDirectory(home.resolve("tree"));
        Files.writeString(tree.resolve("paxos.remote.password"), (String) properties.remove("paxos.remote.password"));
        context.getEnvironment().getPropertySources().addLast(new ConfigTreePropertySource("tree", tree));

        assertClientWrites();
    }

    @Test
    void directoryWithALineEndIsStillRefused() {
        properties.put("paxos.directory", home.resolve("data") + "\n");

        String text = refusal();

        assertTrue(text.contains("paxos.directory"), text);
        assertFalse(Files.exists(home.resolve("data")));
    }

    @Test
    void actuatorShowsNoSecretEvenIfItShowsValues() {
        start(Accounts.class);
        SanitizingFunction mask = context.getBean(SanitizingFunction.class);

        for (String name : List.of("PAXOS_SECRET", "paxos.admin-secret", "PAXOS_REMOTE_PASSWORD")) {
            assertEquals(
                    "******", mask.apply(new SanitizableData(null, name, "x")).getValue());
        }
        assertEquals(
                "******",
                mask.apply(new SanitizableData(null, "vault.shop", secret)).getValue());
        assertEquals(
                "******",
                mask.apply(new SanitizableData(null, "sun.java.command", "shop.jar --paxos.remote.password=x"))
                        .getValue());
        assertEquals(
                "bank",
                mask.apply(new SanitizableData(null, "paxos.cluster", "bank")).getValue());
    }
}
