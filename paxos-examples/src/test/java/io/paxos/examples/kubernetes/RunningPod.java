// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** The life of one pod, on its own thread: it starts, probes, restarts and ends the container. */
final class RunningPod {
    private static final long STEP_MILLIS = 100;

    final String name;
    final Sandbox sandbox;

    /** The exit codes of the runs that ended without a deletion. */
    final List<Integer> exits = new CopyOnWriteArrayList<>();

    private final ControlPlane plane;
    private final JsonNode pod;
    private final PodInputs inputs;
    private final @Nullable Path image;
    private final PodExec exec;
    private final Path hosts;
    private final Path log;

    private volatile Process process;
    private volatile boolean isDeleted;
    private volatile boolean isMember;
    private volatile boolean isReady;
    private volatile boolean hasLostMachine;
    private volatile boolean isOff;

    /** @param image null if the registry lacks it */
    RunningPod(ControlPlane plane, JsonNode pod, @Nullable Path image, Path home) {
        this.plane = plane;
        this.pod = pod;
        this.image = image;
        this.name = pod.at("/metadata/name").asString();
        this.inputs = new PodInputs(plane, pod, home);
        this.exec = new PodExec(home, name);
        this.sandbox = new Sandbox(name);
        this.hosts = home.resolve("hosts-" + sandbox.address());
        this.log = home.resolve(name + ".log");
    }

    /** Stands in for DNS. As in Kubernetes, the pod always knows its own short name. */
    void knowNames(Map<String, String> addressByName) throws IOException {
        var text = new StringBuilder("127.0.0.1 localhost\n" + sandbox.address() + " " + name + "\n");
        addressByName.forEach((host, address) -> text.append(address + " " + host + "\n"));
        if (!Files.exists(hosts) || !Files.readString(hosts).contentEquals(text)) {
            assertTrue(Files.writeString(hosts, text).toFile().setReadable(true, false));
        }
    }

    /** Returns when the pod is gone. */
    void run() throws IOException, InterruptedException {
        if (image == null) {
            while (!isDeleted) {
                Thread.sleep(STEP_MILLIS);
            }
            sandbox.unplug();
        } else {
            runContainer(image);
        }
        if (!isOff) {
            plane.send(
                    "DELETE",
                    path(),
                    Map.of("gracePeriodSeconds", 0, "preconditions", Map.of("uid", pod.at("/metadata/uid"))));
        }
    }

    private void runContainer(Path root) throws IOException, InterruptedException {
        List<Sandbox.Mount> mounts = new ArrayList<>(inputs.mounts());
        mounts.add(new Sandbox.Mount(hosts, "/etc/hosts", false));
        while (!isDeleted) {
            report(false);
            process = new ProcessBuilder(
                            sandbox.commandFor(root, inputs.user(), mounts, inputs.program(sandbox.address())))
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                    .start();
            probeUntilTheEnd();
            exec.close();
            if (!isDeleted) {
                isMember = false;
                exits.add(process.waitFor());
            }
        }
        terminate();
    }

    private void probeUntilTheEnd() throws IOException, InterruptedException {
        Probe startup = probe("startupProbe");
        Probe liveness = probe("livenessProbe");
        Probe readiness = probe("readinessProbe");
        while (!isDeleted && !process.waitFor(STEP_MILLIS, TimeUnit.MILLISECONDS)) {
            Optional<ProcessHandle> program = jvm();
            if (!exec.isOpen() && program.isPresent()) {
                exec.openIfStarted(program.get(), inputs.user(), inputs.variables(sandbox.address()));
            }
            if (startup.isUp()) {
                liveness.runIfDue();
                readiness.runIfDue();
            } else {
                startup.runIfDue();
            }
            assertFalse(startup.hasFailed() || liveness.hasFailed(), () -> "a kubelet would restart " + name);
            isMember |= readiness.isUp();
            if (readiness.isUp() != isReady) {
                report(readiness.isUp());
            }
        }
    }

    private Probe probe(String kind) {
        return new Probe(pod.at("/spec/containers/0/" + kind), sandbox.address(), inputs);
    }

    private void report(boolean ready) {
        Map<String, Object> status = Map.of(
                "phase", "Running",
                "podIP", sandbox.address(),
                "podIPs", List.of(Map.of("ip", sandbox.address())),
                "conditions", List.of(Map.of("type", "Ready", "status", ready ? "True" : "False")));
        JsonNode answer = plane.send("PATCH", path() + "/status", Map.of("status", status));
        assertEquals("Pod", answer.path("kind").asString(), answer::toString);
        isReady = ready;
    }

    private void terminate() throws InterruptedException {
        if (hasLostMachine) {
            isMember = false;
            sandbox.unplug();
            jvm().ifPresent(ProcessHandle::destroyForcibly);
            process.waitFor();
            if (isOff) {
                report(false); // as the controller of nodes does
            }
            return;
        }
        long pauseSeconds =
                pod.at("/spec/containers/0/lifecycle/preStop/sleep/seconds").asLong(0);
        TimeUnit.SECONDS.sleep(pauseSeconds);
        isMember = false;
        jvm().ifPresent(ProcessHandle::destroy);
        long graceSeconds = pod.at("/spec/terminationGracePeriodSeconds").asLong() - pauseSeconds;
        assertTrue(process.waitFor(graceSeconds, TimeUnit.SECONDS), name + " has outlived its grace period");
        assertEquals(143, process.exitValue(), name);
        sandbox.unplug();
    }

    private String path() {
        return ControlPlane.NAMESPACE + "/pods/" + name;
    }

    void onDeleted() {
        isDeleted = true;
    }

    /** Makes the deletion act like the loss of the machine: no signal arrives, and no connection closes. */
    void loseMachineAtDeletion() {
        hasLostMachine = true;
    }

    /** Loses the machine at once. Its kubelet then never confirms the deletion of the pod. */
    void powerOff() {
        hasLostMachine = true;
        isOff = true;
        isDeleted = true;
    }

    boolean isReady() {
        return isReady && !isDeleted;
    }

    /** Returns whether the process runs, and has been ready since its start. */
    boolean isMember() {
        return isMember;
    }

    Optional<ProcessHandle> jvm() {
        return process.children().findFirst();
    }

    String log() throws IOException {
        return Files.readString(log);
    }
}
