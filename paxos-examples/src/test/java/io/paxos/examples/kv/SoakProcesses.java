// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import io.paxos.examples.kv.resp.RespProbe;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** The processes of a {@link Soak} on this machine. Only n1 is measured. It is never killed, and keeps group 1. */
final class SoakProcesses implements SoakTarget {
    private static final int HEAP_MIB = 192;
    private static final int SPLITS_MAX = 4;

    private final KvHosts hosts;
    private final boolean hasGroups;
    private final List<Integer> numbers;
    private final Map<String, Integer> faults = new TreeMap<>(Map.of("kills", 0));
    private final Random random = new Random();
    private int steps;

    SoakProcesses(Path home, boolean hasGroups) {
        this.hasGroups = hasGroups;
        numbers = IntStream.rangeClosed(1, hasGroups ? 4 : 3).boxed().toList();
        hosts = new KvHosts(
                home, numbers.size(), "--snapshot-every=4194304", "--heartbeat=200ms", "--election-timeout=2000ms");
    }

    @Override
    public List<InetSocketAddress> start() throws IOException {
        launch(numbers);
        if (hasGroups) {
            faults.putAll(Map.of("splits", 0, "moves", 0));
            groups().forEach(this::pin);
        }
        return numbers.stream()
                .map(host -> new InetSocketAddress(InetAddress.getLoopbackAddress(), hosts.port(host)))
                .toList();
    }

    private void launch(List<Integer> stopped) throws IOException {
        for (int host : stopped) {
            List<String> options = new ArrayList<>(CurrentServer.SHORT_RUN);
            options.addAll(List.of("-Xms" + HEAP_MIB + "m", "-Xmx" + HEAP_MIB + "m", "-XX:+ExitOnOutOfMemoryError"));
            if (host == 1) {
                options.add("-XX:+AlwaysPreTouch"); // The whole heap is resident, so the remainder is native.
                options.add("-XX:MarkSweepDeadRatio=0"); // Otherwise a full collection may leave garbage.
            }
            List<String> arguments = hasGroups ? hosts.arguments(host, "--groups=2") : hosts.arguments(host);
            hosts.launch(host, KvCluster.java(options, CurrentServer.program(), arguments));
        }
        for (int host : stopped) {
            KvCluster.await("readiness of n" + host, () -> {
                KvCluster.pause(500);
                requireAlive();
                return RespProbe.ask(hosts.port(host), "INFO").contains("\nready:yes");
            });
        }
    }

    private void requireAlive() {
        for (int host : numbers) {
            if (!hosts.process(host).isAlive()) {
                throw new AssertionError("n" + host + " has ended; see " + hosts.directory(host) + ".log");
            }
        }
    }

    @Override
    public void injectFault(boolean isWarmUp) throws IOException {
        requireAlive();
        if (!hasGroups || steps++ % 2 == 1) {
            killAndRestart();
            return;
        }
        // Groups never merge, so a later split would look like a leak.
        if (isWarmUp && faults.get("splits") < SPLITS_MAX) {
            List<String> before = groups();
            group("split --wait=100 --to " + (before.size() + 1));
            groups().stream().filter(group -> !before.contains(group)).forEach(this::pin);
            faults.merge("splits", 1, Integer::sum);
        }
        List<String> groups = groups();
        String moved = groups.get(1 + random.nextInt(groups.size() - 1));
        group("move --wait=100 " + moved + " n4,n3,n2");
        pin(moved);
        faults.merge("moves", 2, Integer::sum);
    }

    private void killAndRestart() throws IOException {
        int victim = 2 + random.nextInt(numbers.size() - 1);
        if (!hasGroups && random.nextBoolean()) {
            // Otherwise n1 would soon lead permanently, and only followers would be killed.
            numbers.forEach(host -> RespProbe.ask(hosts.port(host), "FAILOVER TO n" + victim));
        }
        List<Integer> victims = random.nextInt(4) == 0 ? List.of(2, 3) : List.of(victim);
        victims.forEach(hosts::kill);
        KvCluster.pause(random.nextInt(8_000));
        launch(victims);
        faults.merge("kills", victims.size(), Integer::sum);
    }

    /** Moves a group to n1 and two random hosts. So n1 holds all groups in every sample. */
    private void pin(String group) {
        List<String> voters = new ArrayList<>(List.of("n1", "n2", "n3", "n4"));
        voters.remove(1 + random.nextInt(3));
        Collections.shuffle(voters, random);
        group("move --wait=100 " + group + " " + String.join(",", voters));
    }

    private List<String> groups() {
        return Pattern.compile("(?m)^ *(\\d+) +\\w+ +\\d+-\\d+ ")
                .matcher(group("list"))
                .results()
                .map(row -> row.group(1))
                .toList();
    }

    /** Repeats an idempotent command, because the cluster may refuse it shortly after a restart. */
    private String group(String arguments) {
        CommandRun[] last = new CommandRun[1];
        KvCluster.await("success of group " + arguments, () -> {
            if (last[0] != null) {
                System.err.print(last[0].err());
                KvCluster.pause(2_000);
            }
            last[0] = CommandRun.of(("group " + arguments + " --server=127.0.0.1:" + hosts.port(1)).split(" ", -1));
            return last[0].exitCode() == 0;
        });
        return last[0].out();
    }

    @Override
    public Map<String, Map<SoakResource, Double>> measure() throws IOException {
        requireAlive();
        String pid = Long.toString(hosts.process(1).pid());
        String status = Files.readString(Path.of("/proc", pid, "status"));
        double files = Path.of("/proc", pid, "fd").toFile().list().length;
        String disk = Tools.run("du", "-sk", hosts.directory(1).toString()).output();
        // The histogram begins with a full garbage collection.
        String heap = Tools.run(System.getProperty("java.home") + "/bin/jcmd", "-J-Xint", pid, "GC.class_histogram")
                .output();
        return Map.of(
                "n1",
                Map.of(
                        SoakResource.HEAP,
                        numberAfter("Total +\\d+ ", heap) / MIB,
                        SoakResource.NATIVE,
                        (numberAfter("RssAnon:", status) + numberAfter("VmSwap:", status)) / 1024 - HEAP_MIB,
                        SoakResource.THREADS,
                        numberAfter("Threads:", status),
                        SoakResource.FILES,
                        files,
                        SoakResource.DISK,
                        numberAfter("", disk) / 1024));
    }

    private static double numberAfter(String lineStart, String text) {
        Matcher match = Pattern.compile("(?m)^" + lineStart + "\\s*(\\d+)").matcher(text);
        return match.find() ? Double.parseDouble(match.group(1)) : Double.NaN;
    }

    @Override
    public Map<String, Integer> faults() {
        return faults;
    }

    @Override
    public synchronized void close() {
        hosts.close();
    }
}
