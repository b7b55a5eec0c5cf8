// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kubernetes;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import tools.jackson.databind.JsonNode;

/**
 * Stands in for the scheduler, the kubelets of six machines, and a DNS server that lags. A real kubelet would change
 * the kernel settings of this machine. One thread calls {@link #step}, and any thread the other methods.
 */
final class Kubelet {
    private static final int MACHINES = 6;
    private static final Duration DNS_DELAY = Duration.ofSeconds(3);

    private final ControlPlane plane;
    private final Map<String, Path> imagesByName;
    private final Path home;
    private final String service;
    private final Map<String, RunningPod> podsByUid = new ConcurrentHashMap<>();
    private final List<RunningPod> history = new CopyOnWriteArrayList<>();
    private final TreeMap<Long, Map<String, String>> namesByDueNanos = new TreeMap<>();

    private Map<String, String> names = Map.of();

    /** @param service the headless Service, whose endpoints get names */
    Kubelet(ControlPlane plane, Map<String, Path> imagesByName, Path home, String service) {
        this.plane = plane;
        this.imagesByName = imagesByName;
        this.home = home;
        this.service = service;
        for (int machine = 1; machine <= MACHINES; machine++) {
            plane.send("POST", "/api/v1/nodes", Map.of("metadata", Map.of("name", "machine-" + machine)));
        }
    }

    void step() throws IOException {
        JsonNode pods = plane.get(ControlPlane.NAMESPACE + "/pods").path("items");
        Set<String> taken = new HashSet<>();
        Set<String> uids = new HashSet<>();
        for (JsonNode pod : pods) {
            taken.add(pod.at("/spec/nodeName").asString(""));
            uids.add(pod.at("/metadata/uid").asString());
        }
        podsByUid.keySet().retainAll(uids);
        for (JsonNode pod : pods) {
            RunningPod running = podsByUid.get(pod.at("/metadata/uid").asString());
            if (!pod.path("spec").has("nodeName")) {
                schedule(pod, taken);
            } else if (running == null) {
                start(pod);
            } else if (pod.path("metadata").has("deletionTimestamp")) {
                running.onDeleted();
            }
        }
        publishNames();
    }

    /** Binds the pod to a free machine, once its claims exist. */
    private void schedule(JsonNode pod, Set<String> taken) {
        for (JsonNode volume : pod.at("/spec/volumes")) {
            if (volume.has("persistentVolumeClaim")) {
                JsonNode claim = PodInputs.claimOf(plane, volume).path("metadata");
                if (!claim.has("uid") || claim.has("deletionTimestamp")) {
                    return;
                }
            }
        }
        for (JsonNode machine : plane.get("/api/v1/nodes").path("items")) {
            String name = machine.at("/metadata/name").asString();
            boolean isOff = machine.at("/spec/taints").toString().contains("out-of-service");
            if (!isOff && !machine.at("/spec/unschedulable").asBoolean(false) && taken.add(name)) {
                plane.send(
                        "POST",
                        ControlPlane.NAMESPACE + "/bindings",
                        Map.of("metadata", Map.of("name", pod.at("/metadata/name")), "target", Map.of("name", name)));
                return;
            }
        }
    }

    private void start(JsonNode pod) throws IOException {
        Path image = imagesByName.get(pod.at("/spec/containers/0/image").asString());
        var running = new RunningPod(plane, pod, image, home);
        running.knowNames(names);
        podsByUid.put(pod.at("/metadata/uid").asString(), running);
        history.add(running);
        Background.start(running.name, running::run);
    }

    private void publishNames() throws IOException {
        Map<String, String> current = new TreeMap<>();
        plane.endpointsOf(service).forEach((pod, address) -> current.put(pod + "." + service, address));
        namesByDueNanos.put(System.nanoTime() + DNS_DELAY.toNanos(), current);
        while (namesByDueNanos.firstKey() - System.nanoTime() <= 0) {
            names = namesByDueNanos.pollFirstEntry().getValue();
        }
        for (RunningPod pod : podsByUid.values()) {
            pod.knowNames(names);
        }
    }

    List<RunningPod> pods() {
        return List.copyOf(podsByUid.values());
    }

    RunningPod pod(String name) {
        return pods().stream().filter(pod -> pod.name.equals(name)).findFirst().orElseThrow();
    }

    /** Returns all pods that have ever run. */
    List<RunningPod> history() {
        return List.copyOf(history);
    }
}
