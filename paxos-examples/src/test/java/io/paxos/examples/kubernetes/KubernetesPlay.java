// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.examples.kv.ClassArchive;
import io.paxos.examples.kv.CurrentServer;
import io.paxos.examples.kv.Tools;
import io.paxos.examples.manual.MarkdownPage;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Follows {@code docs/one-log/kubernetes.md} under load, and takes its commands from that page. {@link KubernetesIT}
 * runs this program in new namespaces. Arguments: a directory, the server's jar, {@code shop}, {@code memory} or
 * {@code disk}, and {@code short} or {@code full}.
 */
final class KubernetesPlay {
    private static final Duration STEP_TIMEOUT = Duration.ofMinutes(4);
    private static final Pattern FAILED_COMMAND = Pattern.compile("(?s).*position: (\\S+)\\s+checksum: (\\w+).*");

    private final MarkdownPage page = MarkdownPage.read("docs/one-log/kubernetes.md");
    private final long startNanos = System.nanoTime();
    private final Application application;
    private final String set;
    private final String functions;

    /** The operator's copy, which some steps edit. */
    private final String manifest;

    private final ControlPlane plane;
    private final Kubelet kubelet;
    private final CounterLoad load;

    /** The number of members that must run at every moment. */
    private volatile int majority;

    private KubernetesPlay(Path home, Path jar, Application application) throws IOException, GeneralSecurityException {
        this.application = application;
        this.set = application.names().set();
        this.functions =
                "paxos_kv() { java " + String.join(" ", CurrentServer.SHORT_RUN) + " -jar '" + jar + "' \"$@\"; }\n"
                        + PodExec.KUBECTL + commandsOf("Update the pods", 0) + commandsOf("Run paxos-kv in a pod", 0);
        Sandbox.createNetwork();
        this.manifest = set.equals("kv") ? "docs/kubernetes.yaml" : "docs/kubernetes-spring.yaml";
        Files.createDirectory(home.resolve("docs"));
        Files.copy(Path.of("..", manifest), home.resolve(manifest));
        this.plane = new ControlPlane(home);
        this.kubelet = new Kubelet(
                plane, buildImages(home, jar), home, application.names().memberService());
        this.load = new CounterLoad(plane, application);
        Background.repeat("kubelet", Duration.ofMillis(250), kubelet::step);
        Background.repeat("majority", Duration.ofMillis(20), () -> {
            int required = majority;
            long members = kubelet.pods().stream().filter(RunningPod::isMember).count();
            assertTrue(members >= required, "only " + members + " members run");
        });
    }

    public static void main(String[] arguments) throws IOException, GeneralSecurityException {
        Path home = Path.of(arguments[0]);
        Path jar = Path.of(arguments[1]);
        Application application = arguments[2].equals("shop") ? new ShopApplication() : new KvApplication(home);
        var play = new KubernetesPlay(home, jar, application);
        boolean hasStore = arguments[2].equals("disk");
        play.startCluster(hasStore);
        play.checkPortsAreClosed();
        play.updatePods();
        play.loseVolume();
        var recovery = new RecoveryPlay(play, play.kubelet, play.load);
        recovery.replaceBadImage();
        recovery.replaceLostMachine();
        recovery.restoreAfterTheLossOfAllVolumes();
        if (arguments[3].equals("full")) {
            recovery.restoreFromASurvivor();
            play.drainMachine();
            play.growToFive();
            play.shrinkToThree();
        }
        play.skipFailedCommand(hasStore ? 1 : 4);
        play.restartAllWithAFix();
        play.checkPods();
        recovery.copyADirectoryToUndoABug();
    }

    private Map<String, Path> buildImages(Path home, Path jar) throws IOException {
        Map<String, Path> images = new TreeMap<>();
        for (int tag = 1; tag <= 2; tag++) {
            Path root = home.resolve("image-" + tag);
            ClassArchive.copyJars(jar, Path.of(root + ClassArchive.DIRECTORY));
            application.buildImage(root, tag == 1);
            Tools.must("chmod", "-R", "a+rX", root.toString());
            images.put(application.names().image() + ":" + tag, root);
        }
        return images;
    }

    private void startCluster(boolean hasDiskStore) {
        if (hasDiskStore) {
            run("sed -i 's/value: memory/value: disk/' " + manifest);
        }
        run(commandsOf("Start the cluster", application.names().firstStart())
                .replace("kubectl apply", "kubectl apply --validate=strict"));
        run(commandsOf("Start the cluster", 2));
        awaitService("the first start", 3);
    }

    private void checkPortsAreClosed() {
        String commands = commandsOf("Reach the admin port", 0).replace("shop-1.shop-members", addressOf(1));
        await(
                "a status with TLS, and without a reason such as an open port",
                () -> run("rm -f cluster.public\n" + commands.strip() + " --timeout-millis 60000 || true")
                        .matches("(?s).*\\nn1 .* yes *\\n.*"));
        String server = " --server https://" + addressOf(1) + ":8001 --trust cluster.public";
        String refusal = run("paxos-kv confirm 1" + server + " 2>&1 || true");
        assertTrue(refusal.contains("a change needs the secret"), refusal);
    }

    private void updatePods() {
        if (set.equals("shop")) {
            run(commandsOf("Change a secret", 0));
        }
        run("kubectl set env statefulset/shop CHANGED=true");
        roll(3, "a rolling update", 3);
    }

    private void roll(int lastPod, String step, int replicas) {
        List<RunningPod> before = kubelet.pods();
        run("roll "
                + IntStream.iterate(lastPod, pod -> pod > 0, pod -> pod - 1)
                        .mapToObj(pod -> "shop-" + pod)
                        .collect(Collectors.joining(" ")));
        await(step, () -> before.stream().filter(kubelet.pods()::contains).count() == replicas - lastPod);
        awaitService(step, replicas);
    }

    private void loseVolume() {
        RunningPod lost = pod(2);
        lost.loseMachineAtDeletion();
        run(commandsOf("Replace a lost volume", 0));
        await("the end of the lost pod", () -> !kubelet.pods().contains(lost));
        awaitService("a lost volume", 3);
    }

    /** The second drain must wait for the budget. */
    private void drainMachine() {
        run("machines=$(kubectl get pod shop-1 shop-2 -o jsonpath='{.items[*].spec.nodeName}')\n"
                + "kubectl drain --delete-emptydir-data $machines; kubectl uncordon $machines");
        awaitService("the drain of two machines", 3);
    }

    private void growToFive() {
        declareMembers(5);
        roll(3, "the longer list", 3);
        run("kubectl scale statefulset/shop --replicas=5");
        awaitService("the growth to five", 5);
    }

    private void shrinkToThree() {
        declareMembers(3);
        roll(3, "the shorter list", 5);
        for (int pod = 5; pod >= 4; pod--) {
            runAt(pod, commandsOf("Shrink to three", 0).replace("n5", "n" + pod));
        }
        majority = 2;
        run("kubectl scale statefulset/shop --replicas=3; kubectl delete pvc data-shop-4 data-shop-5");
        awaitService("the removal of two", 3);
        String members = runAt(1, "paxos-kv member list --server http://127.0.0.1:8001 --secret-file admin.secret");
        assertFalse(members.contains("n4") || members.contains("n5"), members);
    }

    private void declareMembers(int count) {
        String variable = application.names().membersVariable();
        String first = run("kubectl set env statefulset/shop --list | grep ^" + variable
                        + "= | cut -d= -f2- | cut -d, -f1")
                .strip();
        String list = IntStream.rangeClosed(1, count)
                .mapToObj(node -> first.replace("n1=", "n" + node + "=").replace("-1.", "-" + node + "."))
                .collect(Collectors.joining(","));
        run("kubectl set env statefulset/shop " + variable + "=" + list);
    }

    private void skipFailedCommand(int exitCode) {
        for (RunningPod pod : kubelet.history()) {
            assertTrue(pod.exits.isEmpty() || pod.name.matches(".*-[45]"), () -> pod.name + " exited: " + pod.exits);
        }
        Matcher failed = poison();
        kubelet.pods().forEach(pod -> assertEquals(List.of(exitCode), pod.exits, pod.name));
        runAt(
                1,
                commandsOf("Get past a failed command", 1)
                        .replace("5:0 0ba972b8", failed.group(1) + " " + failed.group(2)));
        awaitService("the skip of a failed command", 3);
    }

    private void restartAllWithAFix() {
        poison();
        List<RunningPod> before = kubelet.pods();
        run("kubectl set image statefulset/shop server=" + application.names().image() + ":2");
        // The new pods have the old names, so kubectl could wait for their deletion indefinitely.
        run("kubectl delete pods --wait=false -l app=shop");
        await("the end of all pods", () -> Collections.disjoint(before, kubelet.pods()));
        awaitService("the restart of all pods with a fix", 3);
        // The first command was skipped. The corrected build has applied the second.
        assertEquals(OptionalLong.of(2), application.increment(addressOf(1), Application.POISON));
    }

    /** Sends a command that throws, and waits until all nodes wait at it. */
    private Matcher poison() {
        allowOutage();
        assertEquals(OptionalLong.empty(), application.increment(addressOf(1), Application.POISON));
        await("the failure on all voters", () -> readinessOf(1).contains("All voters have failed there"));
        await("the probes", () -> kubelet.pods().stream().noneMatch(RunningPod::isReady));
        String shown = runAt(1, commandsOf("Get past a failed command", 0));
        Matcher failed = FAILED_COMMAND.matcher(shown);
        assertTrue(failed.matches(), shown);
        return failed;
    }

    String readinessOf(int pod) {
        try {
            var request = (HttpURLConnection) URI.create("http://" + addressOf(pod) + ":8001/ready")
                    .toURL()
                    .openConnection(java.net.Proxy.NO_PROXY);
            request.setReadTimeout(5_000);
            try (InputStream body =
                    request.getResponseCode() == 200 ? request.getInputStream() : request.getErrorStream()) {
                return new String(body.readAllBytes(), UTF_8);
            }
        } catch (IOException restarting) {
            return restarting.toString();
        }
    }

    private void checkPods() throws IOException {
        for (RunningPod pod : kubelet.pods()) {
            Path process = Path.of("/proc/" + pod.jvm().orElseThrow().pid());
            String status = Files.readString(process.resolve("status"));
            assertTrue(status.matches("(?s).*Uid:\\t10001.*NSpid:[\\t\\d]*\\t1\\n.*CapEff:\\t0+\\n.*"), status);
            List<String> writable = Files.readAllLines(process.resolve("mountinfo")).stream()
                    .map(mount -> mount.split(" ", -1))
                    .filter(fields -> fields[5].startsWith("rw"))
                    .map(fields -> fields[4])
                    .toList();
            assertEquals(List.of("/proc", "/data", "/tmp"), writable);
            // RocksDB creates its files with the umask, so their private directory must protect them.
            String find = "find " + process + "/root/data/node -perm /077 ! -path '*/store/current/*'";
            assertEquals("", plane.shell(find), "files that others can use");
            application.check(pod);
        }
        System.out.println("none of " + load.acknowledged() + " acknowledged writes is lost");
    }

    /** Waits until this many pods are ready, and further writes are acknowledged. */
    void awaitService(String step, int replicas) {
        await(
                step,
                () -> kubelet.pods().size() == replicas
                        && kubelet.pods().stream().allMatch(RunningPod::isReady));
        majority = replicas / 2 + 1;
        awaitWrites(step);
    }

    void awaitWrites(String step) {
        long before = load.acknowledged();
        await("writes after " + step, () -> load.acknowledged() > before + 30);
        System.out.println(TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos) + " s: " + step);
    }

    /** Lets any number of members stop, until the next {@link #awaitService}. */
    void allowOutage() {
        majority = 0;
    }

    void await(String step, BooleanSupplier isDone) {
        long deadline = System.nanoTime() + STEP_TIMEOUT.toNanos();
        while (!isDone.getAsBoolean()) {
            assertTrue(System.nanoTime() - deadline < 0, () -> "no end of " + step + "; pod 1 says " + readinessOf(1));
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(200));
        }
    }

    String commandsOf(String section, int index) {
        return MarkdownPage.findAll(
                        "(?ms)^ *```sh\\n(.*?)^ *```$", page.section(section).text())
                .get(index);
    }

    /** Runs commands that name the page's pods and program. */
    String run(String commands) {
        return plane.shell(functions
                + commands.replaceAll("(?m)^ *paxos-kv ", "paxos_kv ")
                        .replace("docs/kubernetes-spring.yaml", manifest)
                        .replace("app=shop", "app=" + application.names().image())
                        .replaceAll("shop(?=-\\d)|(?<=statefulset/)shop", set));
    }

    /** The pod's address replaces a forwarded port, which needs a real kubelet. */
    private String runAt(int pod, String commands) {
        return run(commands.replace("127.0.0.1", addressOf(pod)));
    }

    private String addressOf(int pod) {
        return pod(pod).sandbox.address();
    }

    RunningPod pod(int number) {
        return kubelet.pod(set + "-" + number);
    }
}
