// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.examples.kv.Tools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;

/** Derives a container's variables and volumes from its pod, as the kubelet does. */
final class PodInputs {
    private static final Pattern REFERENCE = Pattern.compile("\\$\\((\\w+)\\)");
    private static final Pattern LABEL = Pattern.compile("metadata\\.labels\\['(.*)']");

    private final ControlPlane plane;
    private final JsonNode pod;
    private final JsonNode container;
    private final Path home;

    PodInputs(ControlPlane plane, JsonNode pod, Path home) {
        this.plane = plane;
        this.pod = pod;
        this.container = pod.at("/spec/containers/0");
        this.home = home;
    }

    String user() {
        return pod.at("/spec/securityContext/runAsUser") + ":" + pod.at("/spec/securityContext/runAsGroup");
    }

    /** Returns the variables as {@code NAME=VALUE}. */
    List<String> variables(String address) {
        Map<String, String> variables = serviceLinks();
        variables.put("HOSTNAME", pod.at("/metadata/name").asString());
        // All pods share this machine's processors.
        variables.put(
                "JAVA_TOOL_OPTIONS",
                "-XX:TieredStopAtLevel=1 -XX:CompileThresholdScaling=4"
                        + " -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote");
        for (JsonNode entry : container.path("env")) {
            variables.put(entry.path("name").asString(), valueOf(entry, variables, address));
        }
        List<String> words = new ArrayList<>();
        variables.forEach((name, value) -> words.add(name + "=" + value));
        return words;
    }

    /** Returns the {@link #variables}, and then the words of the command. */
    List<String> program(String address) {
        List<String> words = variables(address);
        container.path("command").forEach(word -> words.add(word.asString()));
        container.path("args").forEach(word -> words.add(word.asString()));
        return words;
    }

    private Map<String, String> serviceLinks() {
        Map<String, String> links = new TreeMap<>();
        for (JsonNode service : plane.get(ControlPlane.NAMESPACE + "/services").path("items")) {
            String address = service.at("/spec/clusterIP").asString();
            if (!address.equals("None")) {
                String name = variableFor(service.at("/metadata/name"));
                String port = service.at("/spec/ports/0/port").toString();
                String link = name + "_PORT_" + port + "_TCP";
                String url = "tcp://" + address + ":" + port;
                links.putAll(
                        Map.of(name + "_SERVICE_HOST", address, name + "_SERVICE_PORT", port, name + "_PORT", url));
                links.put(name + "_SERVICE_PORT_" + variableFor(service.at("/spec/ports/0/name")), port);
                links.putAll(Map.of(link, url, link + "_PROTO", "tcp", link + "_PORT", port, link + "_ADDR", address));
            }
        }
        return links;
    }

    private static String variableFor(JsonNode name) {
        return name.asString().toUpperCase(Locale.ROOT).replace('-', '_');
    }

    private String valueOf(JsonNode entry, Map<String, String> earlier, String address) {
        if (entry.has("value")) {
            return REFERENCE
                    .matcher(entry.path("value").asString())
                    .replaceAll(name -> Matcher.quoteReplacement(earlier.get(name.group(1))));
        }
        JsonNode secret = entry.at("/valueFrom/secretKeyRef");
        if (!secret.isMissingNode()) {
            return decode(
                    secret(secret.path("name")).required(secret.path("key").asString()));
        }
        String field = entry.requiredAt("/valueFrom/fieldRef/fieldPath").asString();
        Matcher label = LABEL.matcher(field);
        if (label.matches()) {
            return pod.at("/metadata/labels").required(label.group(1)).asString();
        }
        assertEquals("status.podIP", field, "the stand-in knows no other field");
        return address;
    }

    private JsonNode secret(JsonNode name) {
        return plane.get(ControlPlane.NAMESPACE + "/secrets/" + name.asString()).required("data");
    }

    private static String decode(JsonNode base64) {
        return new String(Base64.getDecoder().decode(base64.asString()), UTF_8);
    }

    /** Creates the volumes. A claim keeps its directory until it is deleted. */
    List<Sandbox.Mount> mounts() throws IOException {
        List<Sandbox.Mount> mounts = new ArrayList<>();
        for (JsonNode mount : container.path("volumeMounts")) {
            JsonNode volume = named(pod.at("/spec/volumes"), mount.path("name"));
            boolean isWritable = !mount.path("readOnly").asBoolean(false);
            mounts.add(new Sandbox.Mount(create(volume), mount.path("mountPath").asString(), isWritable));
        }
        return mounts;
    }

    private Path create(JsonNode volume) throws IOException {
        String group = pod.at("/spec/securityContext/fsGroup").toString();
        JsonNode owner = volume.has("persistentVolumeClaim") ? claimOf(plane, volume) : pod;
        Path directory = home.resolve("volumes")
                .resolve(owner.requiredAt("/metadata/uid").asString() + "-"
                        + volume.path("name").asString());
        Tools.must("install", "-d", "-m", "2770", "-g", group, directory.toString());
        if (volume.has("secret")) {
            String mode = Integer.toOctalString(volume.at("/secret/defaultMode").asInt());
            for (var entry : secret(volume.at("/secret/secretName")).properties()) {
                Path file = Files.writeString(directory.resolve(entry.getKey()), decode(entry.getValue()));
                Tools.must("chmod", mode, file.toString());
            }
        }
        return directory;
    }

    static JsonNode claimOf(ControlPlane plane, JsonNode volume) {
        return plane.get(ControlPlane.NAMESPACE + "/persistentvolumeclaims/"
                + volume.at("/persistentVolumeClaim/claimName").asString());
    }

    int portOf(JsonNode name) {
        return named(container.path("ports"), name).path("containerPort").asInt();
    }

    private static JsonNode named(JsonNode list, JsonNode name) {
        return list.valueStream()
                .filter(each -> each.path("name").equals(name))
                .findFirst()
                .orElseThrow();
    }
}
