// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.manual;

import static io.paxos.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.PaxosServer;
import io.paxos.StateMachine;
import io.paxos.model.Entry;
import io.paxos.testing.TestHostCluster;
import io.paxos.transport.netty.Ports;
import io.paxos.transport.netty.admin.HttpAnswer;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;

/** Compiles the service of {@code docs/one-log/spring-boot.md}, runs its failover test, and uses it as a process. */
class SpringBootPageIT {

    private static final MarkdownPage PAGE = MarkdownPage.read("docs/one-log/spring-boot.md");
    private static final String CLASS_PATH = String.join(
            File.pathSeparator,
            SnippetCompiler.CLASS_PATH,
            SnippetCompiler.classPath(
                    "(?!.*(redis|spring-data|spring-boot-(data|netty))).*/(spring|tomcat|jackson|jakarta|"
                            + "jspecify|commons-logging|micrometer-(observation|commons)|logback|junit-jupiter-api|"
                            + "apiguardian|opentest4j)[^/]*\\.jar"));

    @TempDir
    static Path project;

    private final HttpClient http =
            HttpClient.newBuilder().proxy(HttpClient.Builder.NO_PROXY).build();
    private final int webPort = Ports.free();
    private final int adminPort = Ports.free();

    @BeforeAll
    static void compile() throws IOException {
        SnippetCompiler.compile(PAGE.codeBlocks("java"), CLASS_PATH, project);
        Files.writeString(
                project.resolve("application.properties"),
                PAGE.codeBlocks("properties").get(0));
    }

    @Test
    void theGlueHasAtMost25Lines() {
        List<String> blocks = MarkdownPage.findAll("(?s)// Glue: begin[^\\n]*\\n(.*?// Glue: end)", PAGE.text());

        assertEquals(3, blocks.size());
        assertTrue(String.join("\n", blocks).lines().count() <= 25, blocks::toString);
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

    @Test
    void theHealthBeanFollowsAHost() throws Exception {
        try (var loader = new URLClassLoader(
                        new URL[] {project.toUri().toURL()}, getClass().getClassLoader());
                var cluster = TestHostCluster.<StateMachine>of(1, 1, group -> Entry::command)) {
            var health = (HealthIndicator) loader.loadClass("shop.PaxosHealth")
                    .getConstructor(PaxosServer.class)
                    .newInstance(cluster.host(1));
            assertEquals(Status.UP, health.health().getStatus());

            cluster.stop(cluster.host(1));

            assertEquals(
                    Health.down()
                            .withDetail("reasons", List.of("the host was closed"))
                            .build(),
                    health.health());
        }
    }

    private void runTestOfThePage(String method) throws Exception {
        try (var loader = new URLClassLoader(
                new URL[] {project.toUri().toURL()}, getClass().getClassLoader())) {
            Class<?> test = loader.loadClass("shop.StockTest");
            test.getMethod(method).invoke(test.getConstructor().newInstance());
        }
    }

    @Test
    void theServiceAnswersAndStopsGracefully() throws Exception {
        Path log = project.resolve("shop.log");
        Process shop = start(log);
        try {
            assertDoesNotThrow(
                    () -> eventually(
                            "the service starts",
                            () -> !shop.isAlive() || MarkdownPage.contentOf(log).contains("Started Shop")),
                    () -> MarkdownPage.contentOf(log));
            assertTrue(shop.isAlive(), () -> MarkdownPage.contentOf(log));

            assertEquals("200 {\"done\":true,\"level\":5}", post("{\"item\":\"tea\",\"count\":5}"));
            assertEquals("200 {\"done\":false,\"level\":5}", post("{\"item\":\"tea\",\"count\":-6}"));
            assertTrue(post("{\"item\":\"" + "x".repeat(2 << 20) + "\",\"count\":1}")
                    .startsWith("400 command: "));
            assertEquals(new HttpAnswer(200, "5"), HttpAnswer.get(webPort, "/stock/tea"));
            assertEquals(new HttpAnswer(200, "ready\n"), HttpAnswer.get(adminPort, "/ready"));
            assertTrue(HttpAnswer.get(adminPort, "/metrics").is(200, "paxos_live{cluster=\"shop\",node=\"n1\"} 1"));

            shop.destroy();
            assertTrue(shop.waitFor(1, TimeUnit.MINUTES));
            assertTrue(MarkdownPage.contentOf(log).contains("n1: ended"), () -> MarkdownPage.contentOf(log));
        } finally {
            shop.destroyForcibly().waitFor();
        }
    }

    private Process start(Path log) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                project + File.pathSeparator + CLASS_PATH,
                "shop.Shop",
                "--paxos.node=n1",
                "--paxos.voters=n1",
                "--paxos.peers=n1=127.0.0.1:" + Ports.free(),
                "--paxos.format=true",
                "--paxos.admin-port=" + adminPort,
                "--logging.level.shop=INFO", // The logging setup of the examples would hide the start.
                "--server.address=127.0.0.1",
                "--server.port=" + webPort);
        builder.environment().put("PAXOS_ADMIN_SECRET", "the-secret-of-this-test");
        return builder.directory(project.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
    }

    private String post(String json) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + webPort + "/stock"))
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(json))
                .build();
        HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
        return response.statusCode() + " " + response.body();
    }
}
