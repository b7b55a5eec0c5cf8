// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Runs the pods of the {@link Manifest} without Kubernetes. Each start gets a new network namespace and a new address.
 * The JVM is process 1, runs as the manifest's user, and can write only to its volume and to {@code /tmp}.
 *
 * <p>The caller must be root in its own network, mount and process namespaces. Their end removes all pods.
 */
final class Pods {

    /** Mounts a pod's file system, and then runs the remaining arguments in it. */
    private static final String ENTER = """
            root=$1 volume=$2 data=$3 hosts=$4 user=$5 java=$6 mode=$7; shift 7
            mount --bind "$root" "$root"
            for path in /bin /dev /etc /lib /lib64 /usr "$java"; do
              if [ -e "$path" ]; then mkdir -p "$root$path"; mount --bind -o ro "$path" "$root$path"; fi
            done
            mkdir -p "$root/proc" "$root/tmp" "$root$data"
            mount -t proc proc "$root/proc"
            mount -t tmpfs -o size=64m tmpfs "$root/tmp"
            mount --bind "$volume" "$root$data"
            mount --bind -o ro "$hosts" "$root/etc/hosts"
            mount -o remount,bind,"$mode" "$root"
            exec setpriv --no-new-privs chroot --userspec="$user" --groups= "$root" env -i PATH="$java/bin" "$@"
            """;

    private static final int PROBE_MILLIS = 1_000;

    record Pod(int index, String address, String namespace, Process process, long startNanos) {}

    private final Manifest manifest;
    private final Path home;
    private final Path root;
    private final String user;
    private final Map<String, String> settings = new HashMap<>();
    private final Map<Integer, Pod> running = new ConcurrentSkipListMap<>();
    private final Map<Integer, String> names = new TreeMap<>();
    private int lastHost = 1;

    Pods(Manifest manifest, Path home, Path jar, Path users) throws IOException {
        this.manifest = manifest;
        this.home = home;
        this.root = home.resolve("root");
        this.user = manifest.text(Manifest.POD + "securityContext/runAsUser") + ":"
                + manifest.text(Manifest.POD + "securityContext/runAsGroup");
        List<String> command = manifest.command();
        Path installed = Path.of(root + command.get(command.indexOf("-jar") + 1));
        ClassArchive.copyJars(jar, installed.getParent());
        Path secrets = Files.createDirectories(Path.of(root + manifest.mountPath("users")));
        Tools.must("chmod", "-R", "a+rX", root.toString());
        Tools.must("install", "-m", "440", "-g", group(), users.toString(), secrets.toString());
        publishNames();
        Tools.must("mount", "-t", "tmpfs", "tmpfs", "/run"); // keeps the names of the namespaces private
        ip("link add pods type bridge", "address add 10.77.0.1/24 dev pods", "link set pods up", "link set lo up");
        createClassArchive();
    }

    /** Runs the Dockerfile's step as an image build does: as root, and with a writable file system. */
    private void createClassArchive() throws IOException {
        String java = System.getProperty("java.home");
        String volume = Files.createDirectory(volume(0)).toString();
        List<String> command = new ArrayList<>(List.of("unshare", "--mount", "--pid", "--fork", "sh", "-ec", ENTER));
        command.addAll(List.of("enter", root.toString(), volume, manifest.mountPath("data")));
        command.addAll(List.of(home.resolve("hosts").toString(), "0:0", java, "rw"));
        command.addAll(List.of("PATH=" + java + "/bin:/usr/bin:/bin", "sh", "-c", ClassArchive.creation()));
        Tools.must(command.toArray(String[]::new));
    }

    /** Edits a variable of the template. It applies to later starts. */
    void set(String variable, String value) {
        assertTrue(manifest.environment(1, "").containsKey(variable), variable);
        settings.put(variable, value);
    }

    Pod start(int index) throws IOException {
        String namespace = "pod" + ++lastHost;
        String address = "10.77.0." + lastHost;
        ip(
                "netns add " + namespace,
                "link add " + namespace + " type veth peer name eth0 netns " + namespace,
                "link set " + namespace + " master pods up",
                "-n " + namespace + " address add " + address + "/24 dev eth0",
                "-n " + namespace + " link set eth0 up",
                "-n " + namespace + " link set lo up");
        Tools.must("install", "-d", "-m", "2770", "-g", group(), volume(index).toString());
        List<String> command = new ArrayList<>(List.of("ip", "netns", "exec", namespace));
        command.addAll(List.of("unshare", "--mount", "--pid", "--fork", "sh", "-ec", ENTER, "enter"));
        command.addAll(List.of(root.toString(), volume(index).toString(), manifest.mountPath("data")));
        command.addAll(List.of(home.resolve("hosts").toString(), user, System.getProperty("java.home"), "ro"));
        Map<String, String> environment = manifest.environment(index, address);
        environment.putAll(settings);
        environment.forEach((name, value) -> command.add(name + "=" + value));
        command.addAll(manifest.command());
        long startNanos = System.nanoTime();
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log(index).toFile()))
                .start();
        Pod pod = new Pod(index, address, namespace, process, startNanos);
        running.put(index, pod);
        return pod;
    }

    /** Sends SIGTERM to the JVM, and then removes the pod's address. */
    void terminate(int index) throws InterruptedException {
        Pod pod = running.get(index);
        assertTrue(jvmOf(pod).destroy());
        long graceSeconds = Long.parseLong(manifest.text(Manifest.POD + "terminationGracePeriodSeconds"));
        assertTrue(pod.process().waitFor(graceSeconds, TimeUnit.SECONDS), "the pod outlived its grace period");
        assertEquals(143, pod.process().exitValue());
        unplug(index);
    }

    /** Acts like the loss of the machine: the address disappears first, so no peer sees its connections close. */
    void crash(int index) throws InterruptedException {
        Pod pod = running.get(index);
        unplug(index);
        jvmOf(pod).destroyForcibly();
        pod.process().waitFor();
    }

    private void unplug(int index) {
        String namespace = running.remove(index).namespace();
        ip("link delete " + namespace, "netns delete " + namespace);
    }

    /** Updates the pods' names. Until this call, a name has its old address, as in a DNS cache. */
    void publishNames() throws IOException {
        running.forEach((index, pod) -> names.put(index, pod.address()));
        String set = manifest.text("StatefulSet/metadata/name");
        String service = manifest.text("StatefulSet/spec/serviceName");
        Path hosts = Files.writeString(
                home.resolve("hosts"),
                names.entrySet().stream()
                        .map(name -> name.getValue() + " " + set + "-" + name.getKey() + "." + service + "\n")
                        .collect(Collectors.joining("", "127.0.0.1 localhost\n", "")));
        assertTrue(hosts.toFile().setReadable(true, false));
    }

    /** Returns whether the pod answers the request of a probe with 200. */
    boolean passes(Pod pod, String path) {
        assertTrue(pod.process().isAlive(), () -> "kv-" + pod.index() + " has ended");
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(pod.address(), manifest.port("admin")), PROBE_MILLIS);
            socket.setSoTimeout(PROBE_MILLIS);
            String request = "GET " + path + " HTTP/1.1\r\nHost: " + pod.address() + "\r\nConnection: close\r\n\r\n";
            socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII)
                    .startsWith("HTTP/1.1 200");
        } catch (IOException noAnswer) {
            return false;
        }
    }

    void assertConfined(Pod pod) throws IOException {
        Path process = Path.of("/proc/" + jvmOf(pod).pid());
        String status = Files.readString(process.resolve("status"));
        assertTrue(status.contains("Uid:\t" + user.substring(0, user.indexOf(':'))), status);
        assertTrue(status.matches("(?s).*NSpid:[\\t\\d]*\\t1\\n.*CapEff:\\t0+\\n.*"), status);
        assertTrue(
                Files.readString(process.resolve("maps")).contains(ClassArchive.FILE), "the class archive is unused");
        List<String> writable = Files.readAllLines(process.resolve("mountinfo")).stream()
                .map(mount -> mount.split(" ", -1))
                .filter(fields -> fields[5].startsWith("rw"))
                .map(fields -> fields[4])
                .toList();
        assertEquals(List.of("/proc", manifest.mountPath("tmp"), manifest.mountPath("data")), writable);
    }

    Collection<Pod> running() {
        return running.values();
    }

    Path volume(int index) {
        return home.resolve("data-kv-" + index);
    }

    Path log(int index) {
        return home.resolve("kv-" + index + ".log");
    }

    static ProcessHandle jvmOf(Pod pod) {
        return pod.process().children().findFirst().orElseThrow();
    }

    private String group() {
        return manifest.text(Manifest.POD + "securityContext/fsGroup");
    }

    private static void ip(String... commands) {
        for (String command : commands) {
            Tools.must(("ip " + command).split(" ", -1));
        }
    }
}
