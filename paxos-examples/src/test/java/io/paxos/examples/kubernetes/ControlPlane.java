// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kubernetes;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * A real etcd, API server and controller manager on fixed ports. The caller must have its own network and process
 * namespaces, whose end stops these programs. Thread-safe.
 */
final class ControlPlane {
    static final Path PROGRAMS = Path.of("target/kubernetes/bin").toAbsolutePath();
    static final String NAMESPACE = "/api/v1/namespaces/default";

    private static final JsonMapper JSON = new JsonMapper();
    private static final String PROXY = "http://127.0.0.1:8080";
    private static final String CONFIG = """
            apiVersion: v1
            kind: Config
            current-context: test
            clusters: [{name: test, cluster: {server: "https://127.0.0.1:6443", insecure-skip-tls-verify: true}}]
            users: [{name: test, user: {token: token}}]
            contexts: [{name: test, context: {cluster: test, user: test}}]
            """;

    private final HttpClient http = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .proxy(HttpClient.Builder.NO_PROXY)
            .build();
    private final Path home;

    ControlPlane(Path home) throws IOException, GeneralSecurityException {
        this.home = home;
        Files.writeString(home.resolve("config"), CONFIG);
        Files.writeString(home.resolve("tokens.csv"), "token,admin,1,system:masters\n");
        Files.writeString(home.resolve("accounts.key"), newKey());
        launch("etcd", "--data-dir=etcd --unsafe-no-fsync");
        launch(
                "kube-apiserver",
                "--etcd-servers=http://127.0.0.1:2379 --cert-dir=certs --secure-port=6443 --bind-address=127.0.0.1"
                        + " --advertise-address=127.0.0.1 --endpoint-reconciler-type=none"
                        + " --service-account-key-file=accounts.key --service-account-signing-key-file=accounts.key"
                        + " --service-account-issuer=test --token-auth-file=tokens.csv"
                        + " --service-cluster-ip-range=10.96.0.0/24");
        shell("until kubectl get --raw /readyz; do sleep 1; done");
        launch(
                "kube-controller-manager",
                "--kubeconfig=config --leader-elect=false --secure-port=0 --controllers=statefulset,disruption,"
                        + "endpointslice,serviceaccount,garbagecollector,pvc-protection,"
                        + "podgc,taint-eviction-controller");
        launch("kubectl", "--kubeconfig=config proxy --port=8080");
        shell("until kubectl --server " + PROXY + " get serviceaccount default; do sleep 1; done");
    }

    private static String newKey() throws GeneralSecurityException {
        byte[] key = KeyPairGenerator.getInstance("RSA")
                .generateKeyPair()
                .getPrivate()
                .getEncoded();
        return "-----BEGIN PRIVATE KEY-----\n" + Base64.getMimeEncoder().encodeToString(key)
                + "\n-----END PRIVATE KEY-----\n";
    }

    private void launch(String program, String arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(PROGRAMS.resolve(program).toString()));
        command.addAll(List.of(arguments.split(" ", -1)));
        new ProcessBuilder(command)
                .directory(home.toFile())
                .redirectErrorStream(true)
                .redirectOutput(home.resolve(program + ".out").toFile())
                .start();
    }

    /** Runs a script in the operator's directory, where it finds {@code kubectl}. Returns its output, or throws. */
    String shell(String script) {
        Path output = home.resolve("shell.log");
        var shell = new ProcessBuilder("sh", "-ec", script)
                .directory(home.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        shell.environment().clear();
        shell.environment().put("HOME", home.toString());
        shell.environment().put("KUBECONFIG", home.resolve("config").toString());
        shell.environment()
                .put("PATH", PROGRAMS + ":" + System.getProperty("java.home") + "/bin:" + System.getenv("PATH"));
        try {
            Process process = shell.start();
            boolean hasPassed = process.waitFor(5, TimeUnit.MINUTES) && process.exitValue() == 0;
            String text = Files.readString(output);
            assertTrue(hasPassed, () -> script + "\n" + text);
            return text;
        } catch (IOException | InterruptedException failed) {
            throw new IllegalStateException(script, failed);
        }
    }

    JsonNode get(String path) {
        return send("GET", path, "");
    }

    /** Returns the answer, which is a {@code Status} after a refusal. */
    JsonNode send(String method, String path, Object body) {
        HttpRequest request = HttpRequest.newBuilder(URI.create(PROXY + path))
                .header("Content-Type", method.equals("PATCH") ? "application/merge-patch+json" : "application/json")
                .method(
                        method,
                        HttpRequest.BodyPublishers.ofString(body.equals("") ? "" : JSON.writeValueAsString(body)))
                .build();
        try {
            return JSON.readTree(
                    http.send(request, HttpResponse.BodyHandlers.ofString()).body());
        } catch (IOException | InterruptedException failed) {
            throw new IllegalStateException(method + " " + path, failed);
        }
    }

    /** Returns the addresses of a Service's ready endpoints, by the names of their pods. */
    Map<String, String> endpointsOf(String service) {
        Map<String, String> addresses = new TreeMap<>();
        JsonNode slices = get("/apis/discovery.k8s.io/v1/namespaces/default/endpointslices"
                + "?labelSelector=kubernetes.io/service-name=" + service);
        for (JsonNode slice : slices.path("items")) {
            for (JsonNode endpoint : slice.path("endpoints")) {
                if (endpoint.at("/conditions/ready").asBoolean(false)) {
                    addresses.put(
                            endpoint.at("/targetRef/name").asString(),
                            endpoint.at("/addresses/0").asString());
                }
            }
        }
        return addresses;
    }
}
