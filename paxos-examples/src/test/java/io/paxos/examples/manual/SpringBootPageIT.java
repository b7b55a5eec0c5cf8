// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.manual;

import static io.paxos.Eventually.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.examples.kv.CommandRun;
import io.paxos.examples.kv.Tools;
import io.paxos.transport.netty.Ports;
import io.paxos.transport.netty.admin.HttpAnswer;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Compiles the service of {@code docs/one-log/spring-boot.md}, runs its failover test, and uses it as a process. */
@Tag("slow")
class SpringBootPageIT {

    /** With the profile {@code early-failure}, a bean submits a command that throws, while Spring is still starting. */
    private static final String EARLY_FAILURE = """
            package shop;

            import io.paxos.*;
            import org.springframework.context.annotation.*;

            @Configuration
            @Profile("early-failure")
            public class EarlyFailure {
                @Bean @Primary StateMachine failing() { return entry -> { throw new IllegalStateException("a bug"); }; }

                @Bean Object firstResult(ReplicatedLog log) { return log.submit(new byte[1]).join(); }
            }
            """;

    /** This node is not temporary, so only the test framework on the stack keeps its failure from ending the JVM. */
    private static final String FAILING_NODE = """
            package shop;

            import io.paxos.*;
            import org.springframework.beans.factory.annotation.Autowired;
            import org.springframework.boot.test.context.*;
            import org.springframework.context.annotation.*;

            @SpringBootTest(properties = {"paxos.node=n1", "paxos.voters=n1", "paxos.peers=n1=127.0.0.1:${test.port}",
                    "paxos.directory=${test.home}/data"})
            public class FailingNodeTest {
                @TestConfiguration
                static class Failing {
                    @Bean @Primary StateMachine failing() { return entry -> { throw new IllegalStateException(); }; }
                }

                @Autowired PaxosNode node;

                void theJvmOutlivesTheNode() throws InterruptedException {
                    node.submit(new byte[1]);
                    if (!node.awaitEnd().failed()) throw new AssertionError("the node has not failed");
                    Thread.sleep(1_000); // An exit would follow at once.
                }
            }
            """;

    /** Passes real failures of tables to the page's handler. Its answers must not quote a row. */
    private static final String TABLE_FAILURES = """
            package quotas;

            import io.paxos.PaxosException;
            import io.paxos.tables.*;
            import io.paxos.testing.TestCluster;
            import io.paxos.typed.Codec;
            import java.nio.charset.StandardCharsets;
            import java.util.List;

            public class TableFailures {
                record User(String mail) {}

                public static List<String> answers() {
                    try (var cluster = TestCluster.of(1, () -> new TableMachine().bytesMax(20_000))) {
                        Tables tables = cluster.machine(cluster.node(1)).tables();
                        var api = new Quotas.Api(tables);
                        var raw = Table.of("quotas", String.class, Codec.BYTES);
                        var users = Table.of("users", Long.class, User.class);
                        users.unique("mail");
                        byte[] unreadable = "{\\"left\\":\\"private\\"}".getBytes(StandardCharsets.UTF_8);
                        api.take("acme", "request-1");
                        tables.update(rows -> rows.put(users, 1L, new User("ann")));
                        tables.update(rows -> rows.put(raw, "odd", unreadable));
                        return List.of(
                                answer(api, () -> api.take("other", "request-1")),
                                answer(api, () -> tables.update(rows -> rows.put(users, 2L, new User("ann")))),
                                answer(api, () -> api.take("odd", "request-2")),
                                answer(api, () -> tables.update(rows -> rows.put(raw, "big", new byte[20_000]))));
                    }
                }

                static String answer(Quotas.Api api, Runnable request) {
                    try {
                        request.run();
                        return "200";
                    } catch (PaxosException failure) {
                        var answer = api.failed(failure);
                        return answer.getStatusCode().value() + " " + answer.getBody();
                    }
                }
            }
            """;

    /** Runs the page's Spring tests in one JVM. Spring's own extension needs a newer JUnit than this project has. */
    private static final String SPRING_TESTS = """
            package shop;

            import java.util.List;
            import org.springframework.test.context.TestContextManager;

            public class SpringTests {
                public static void main(String[] args) throws Exception {
                    prepare(new ShopTest()).aChangeIsVisible();
                    prepare(new WebTest()).theReplyIsJson();
                    prepare(new quotas.QuotasTest()).aRepeatedRequestTakesNothing();
                    var expected = List.of("400 REQUEST_ID_REUSED", "400 DUPLICATE", "503 INCOMPATIBLE", "503 FULL");
                    var answers = quotas.TableFailures.answers();
                    if (!answers.equals(expected)) throw new AssertionError(answers);
                    prepare(new FailingNodeTest()).theJvmOutlivesTheNode();
                    System.exit(0);
                }

                static <T> T prepare(T test) throws Exception {
                    new TestContextManager(test.getClass()).prepareTestInstance(test);
                    return test;
                }
            }
            """;

    @TempDir
    static Path project;

    private final HttpClient http =
            HttpClient.newBuilder().proxy(HttpClient.Builder.NO_PROXY).build();
    private final List<Process> processes = new ArrayList<>();

    @TempDir
    Path home;

    @BeforeAll
    static void compile() throws IOException {
        List<String> sources = new ArrayList<>(ShopProject.sources());
        sources.addAll(List.of(EARLY_FAILURE, FAILING_NODE, TABLE_FAILURES, SPRING_TESTS));
        ShopProject.compile(sources, project);
    }

    @AfterEach
    void killProcesses() throws InterruptedException {
        for (Process process : processes) {
            process.destroyForcibly().waitFor();
        }
    }

    @Test
    void thePageNamesOnlyExistingProperties() {
        String metadata = MarkdownPage.contentOf(MarkdownPage.REPOSITORY.resolve(
                "paxos-transport-netty/src/main/resources/META-INF/spring-configuration-metadata.json"));
        List<String> names = MarkdownPage.findAll(
                "(?<!io\\.)(paxos\\.(?!client\\.commands)[a-z-]+(?:\\.[a-z-]+)?)", ShopProject.PAGE.text());

        assertFalse(names.isEmpty());
        assertEquals(
                List.of(),
                names.stream()
                        .filter(name -> !metadata.contains('"' + name + '"'))
                        .toList());
    }

    @Test
    void theSpringTestsPass() {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        String classPath = project + File.pathSeparator + ShopProject.CLASS_PATH;

        Tools.must(
                java,
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Dtest.port=" + Ports.free(),
                "-Dtest.home=" + home,
                "-cp",
                classPath,
                "shop.SpringTests");
    }

    @Test
    void theFailoverTestPasses() throws Exception {
        runTestOfThePage("stockSurvivesTheLossOfTheLeader");
    }

    @Test
    @Tag("thorough")
    void theSimulationPasses() throws Exception {
        runTestOfThePage("stockCanBeReplicated");
    }

    private void runTestOfThePage(String method) throws Exception {
        try (var loader = SnippetCompiler.loaderOf(project)) {
            Class<?> test = loader.loadClass("shop.StockTest");
            test.getMethod(method).invoke(test.getConstructor().newInstance());
        }
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Windows has no signals")
    void theServiceAnswersAndStopsAfterItsRequests() throws Exception {
        int web = Ports.free();
        int admin = Ports.free();
        Process shop = start(
                1,
                web,
                "--paxos.peers=n1=127.0.0.1:" + Ports.free(),
                "--paxos.admin-port=" + admin,
                "--management.endpoints.web.exposure.include=health,metrics",
                "--management.endpoint.health.show-details=always");
        awaitReady(1, web);

        assertEquals("200 {\"done\":true,\"level\":5}", post(web, "{\"item\":\"tea\",\"count\":5}"));
        assertEquals("200 {\"done\":false,\"level\":5}", post(web, "{\"item\":\"tea\",\"count\":-6}"));
        assertTrue(post(web, "{\"item\":\"" + "x".repeat(2 << 20) + "\",\"count\":1}")
                .startsWith("400 command: "));
        assertEquals(new HttpAnswer(200, "5"), HttpAnswer.get(web, "/stock/tea"));
        assertTrue(HttpAnswer.get(web, "/actuator/health/paxos").is(200, "\"reasons\":[]"));
        assertTrue(HttpAnswer.get(web, "/actuator/metrics/paxos.live").is(200, "\"value\":1.0"));
        assertEquals(new HttpAnswer(200, "ready\n"), HttpAnswer.get(admin, "/ready"));

        try (var socket = new Socket(InetAddress.getLoopbackAddress(), web)) {
            socket.setSoTimeout(30_000);
            var in = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
            String body = "{\"item\":\"tea\",\"count\":2}";
            String head =
                    "POST /stock HTTP/1.1\r\nHost: shop\r\nContent-Type: application/json\r\nConnection: close\r\n"
                            + "Expect: 100-continue\r\nContent-Length: " + body.length() + "\r\n\r\n";
            socket.getOutputStream().write(head.getBytes(UTF_8));
            assertTrue(in.readLine().startsWith("HTTP/1.1 100"));

            shop.destroy();
            eventually("the web server drains", () -> logOf(1).contains("Commencing graceful shutdown"));
            socket.getOutputStream().write(body.getBytes(UTF_8));

            assertTrue(in.lines().anyMatch("{\"done\":true,\"level\":7}"::equals), () -> logOf(1));
        }
        assertTrue(shop.waitFor(1, TimeUnit.MINUTES));
        assertTrue(logOf(1).matches("(?s).*Graceful shutdown complete.*n1: ended.*"), () -> logOf(1));
    }

    @Test
    @Tag("thorough")
    void aMisspeltPropertyStopsTheStartWithItsName() throws Exception {
        Process shop = start(1, Ports.free(), "--paxos.formt=true");

        assertTrue(shop.waitFor(1, TimeUnit.MINUTES));
        assertEquals(1, shop.exitValue());
        assertTrue(logOf(1).matches("(?s).*Description:\\s+paxos.formt: unknown.*"), () -> logOf(1));
    }

    @Test
    @Tag("thorough")
    void processWithoutAWebServerRunsUntilItsNodeFails() throws Exception {
        int admin = Ports.free();
        Process shop = start(
                1,
                Ports.free(),
                "--spring.main.web-application-type=none",
                "--paxos.peers=n1=127.0.0.1:" + Ports.free(),
                "--paxos.admin-port=" + admin);
        eventually("the node is ready", () -> HttpAnswer.get(admin, "/ready").code() == 200);
        assertFalse(shop.waitFor(2, TimeUnit.SECONDS), () -> logOf(1));

        Files.delete(home.resolve("data/n1/identity"));

        assertTrue(shop.waitFor(1, TimeUnit.MINUTES), () -> logOf(1));
        assertEquals(1, shop.exitValue(), () -> logOf(1));
    }

    @Test
    @Tag("thorough")
    void nodeThatFailsWhileSpringStartsSetsTheExitCode() throws Exception {
        Process shop = start(
                1,
                Ports.free(),
                "--spring.profiles.active=early-failure",
                "--paxos.peers=n1=127.0.0.1:" + Ports.free());

        assertTrue(shop.waitFor(1, TimeUnit.MINUTES), () -> logOf(1));
        assertEquals(4, shop.exitValue(), () -> logOf(1));
    }

    @Test
    @Tag("thorough")
    void threeProcessesServeThroughAKillOfEach() throws Exception {
        int[] web = {0, Ports.free(), Ports.free(), Ports.free()};
        String peers = "--paxos.peers=n1=127.0.0.1:%d,n2=127.0.0.1:%d,n3=127.0.0.1:%d"
                .formatted(Ports.free(), Ports.free(), Ports.free());
        for (int node = 1; node <= 3; node++) {
            start(node, web[node], peers);
        }
        for (int node = 1; node <= 3; node++) {
            awaitReady(node, web[node]);
        }
        for (int node = 1; node <= 3; node++) {
            processes.get(node - 1).destroyForcibly().waitFor();

            assertEquals(
                    "200 {\"done\":true,\"level\":" + node + "}",
                    post(web[node % 3 + 1], "{\"item\":\"tea\",\"count\":1}"));

            start(node, web[node], peers);
            awaitReady(node, web[node]);
            assertEquals(new HttpAnswer(200, "" + node), HttpAnswer.get(web[node], "/stock/tea"));
        }
    }

    @Test
    @Tag("thorough")
    void aLearnerWithThePropertiesOfThePageReadsTheState() throws Exception {
        int voterWeb = Ports.free();
        int learnerWeb = Ports.free();
        int admin = Ports.free();
        String voter = "n1=127.0.0.1:" + Ports.free();
        String learner = "127.0.0.1:" + Ports.free();
        String secret = "a-secret-of-the-admin-port";
        String[] properties = ShopProject.PAGE
                .section("A member without a vote")
                .codeBlocks("properties")
                .getFirst()
                .replace("n1,n2,n3", "n1")
                .replaceFirst("n1=.*", voter + ",n4=" + learner)
                .lines()
                .filter(line -> !line.equals("paxos.node=n4"))
                .map(line -> "--" + line)
                .toArray(String[]::new);
        start(1, voterWeb, "--paxos.peers=" + voter, "--paxos.admin-port=" + admin, "--paxos.admin-secret=" + secret);
        start(4, learnerWeb, properties);
        awaitReady(1, voterWeb);

        CommandRun.of(
                        "member",
                        "add",
                        "n4",
                        learner,
                        "--learner",
                        "--server=http://127.0.0.1:" + admin,
                        "--secret-file=" + Files.writeString(home.resolve("secret"), secret))
                .assertSucceeded();

        awaitReady(4, learnerWeb);
        post(voterWeb, "{\"item\":\"tea\",\"count\":5}");
        assertEquals(new HttpAnswer(200, "5"), HttpAnswer.get(learnerWeb, "/stock/tea"));

        processes.getLast().destroyForcibly().waitFor();
        assertEquals("200 {\"done\":true,\"level\":6}", post(voterWeb, "{\"item\":\"tea\",\"count\":1}"));
    }

    private Process start(int node, int webPort, String... options) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                project + File.pathSeparator + ShopProject.CLASS_PATH,
                "shop.Shop",
                "--paxos.node=n" + node,
                "--logging.level.root=INFO", // The logging setup of the examples would hide the start.
                "--server.address=127.0.0.1",
                "--server.port=" + webPort));
        command.addAll(List.of(options));
        Process process = new ProcessBuilder(command)
                .directory(home.toFile())
                .redirectErrorStream(true)
                .redirectOutput(home.resolve(node + ".log").toFile())
                .start();
        processes.add(process);
        return process;
    }

    /** Several JVMs that start at once on a busy machine take longer than {@code eventually} waits. */
    private void awaitReady(int node, int webPort) throws InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(3);
        while (HttpAnswer.get(webPort, "/actuator/health/readiness").code() != 200) {
            assertTrue(System.nanoTime() < deadline && !logOf(node).contains("FAILED TO START"), () -> logOf(node));
            Thread.sleep(100);
        }
    }

    private String logOf(int node) {
        return MarkdownPage.contentOf(home.resolve(node + ".log"));
    }

    private String post(int webPort, String json) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + webPort + "/stock"))
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(json))
                .build();
        HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
        return response.statusCode() + " " + response.body();
    }
}
