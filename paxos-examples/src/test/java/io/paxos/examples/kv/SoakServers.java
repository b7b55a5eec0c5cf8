// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import io.paxos.transport.netty.internal.report.InfoParser;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.URI;
import java.net.URL;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.TypeConversionException;

/** Servers that the user has started. Their admin ports supply the figures. */
final class SoakServers implements SoakTarget {
    private static final int TIMEOUT_MILLIS = 10_000;

    /** Only a collection updates the heap's figure. After this many equal samples, it counts as unknown. */
    static final int EQUAL_HEAPS_MAX = 20;

    record Address(String host, int port, int adminPort) {
        static Address parse(String text) {
            Matcher parts = Pattern.compile("([\\w.-]+|\\[[\\p{XDigit}:]+]):([1-9]\\d{0,4}):([1-9]\\d{0,4})")
                    .matcher(text);
            if (parts.matches()) {
                var address =
                        new Address(parts.group(1), Integer.parseInt(parts.group(2)), Integer.parseInt(parts.group(3)));
                if (Math.max(address.port, address.adminPort) <= 65_535) {
                    return address;
                }
            }
            throw new TypeConversionException("'" + text + "' is not HOST:PORT:ADMIN_PORT with ports in 1..65535");
        }

        String name() {
            return host + ":" + port;
        }
    }

    private final List<Address> servers;
    private final Map<Address, String> lastInfos = new HashMap<>();
    private final Map<Address, Double> firstFreeBytes = new HashMap<>();
    private final Map<Address, List<Double>> heaps = new HashMap<>();

    SoakServers(List<Address> servers) {
        this.servers = servers;
    }

    @Override
    public List<InetSocketAddress> start() throws IOException {
        for (Address server : servers) {
            register(server, info(server), fetch(server, "/status"));
            firstFreeBytes.put(server, metric(fetch(server, "/metrics"), "paxos_disk_free_bytes"));
        }
        return servers.stream()
                .map(server -> new InetSocketAddress(server.host, server.port))
                .toList();
    }

    /** Rejects mixed addresses. They would look like a lost write, or supply the figures of another process. */
    void register(Address server, String info, String status) throws IOException {
        String incarnation = InfoParser.field(info, "incarnation");
        if (isId(incarnation) && !status.contains(incarnation)) {
            throw new IOException("admin port " + server.adminPort + " does not belong to " + server.name());
        }
        String founding = InfoParser.field(info, "founding");
        for (Map.Entry<Address, String> other : lastInfos.entrySet()) {
            String otherFounding = InfoParser.field(other.getValue(), "founding");
            if (isId(founding) && isId(otherFounding) && !founding.equals(otherFounding)) {
                throw new IOException(
                        other.getKey().name() + " and " + server.name() + " belong to different clusters");
            }
        }
        lastInfos.put(server, info);
    }

    private static boolean isId(String field) {
        return field.matches("\\p{XDigit}+");
    }

    @Override
    public Map<String, Map<SoakResource, Double>> measure() {
        Map<String, Map<SoakResource, Double>> figures = new LinkedHashMap<>();
        for (Address server : servers) {
            try {
                requireSameProcess(server, info(server));
                figures.put(server.name(), figuresIn(fetch(server, "/metrics"), server));
            } catch (IOException failed) {
                System.err.println(failed.getMessage());
                figures.put(server.name(), Map.of());
            }
        }
        return figures;
    }

    /** Reads the usual names of Micrometer and Prometheus. Disk space is the growth of the whole volume's usage. */
    Map<SoakResource, Double> figuresIn(String page, Address server) {
        double liveBytes = metric(page, "jvm_gc_live_data_size_bytes"); // 0 until the old generation is collected
        List<Double> earlier = heaps.computeIfAbsent(server, key -> new ArrayList<>());
        boolean isRecent = liveBytes > 0 && Collections.frequency(earlier, liveBytes) < EQUAL_HEAPS_MAX;
        earlier.add(liveBytes);
        return Map.of(
                SoakResource.HEAP,
                isRecent ? liveBytes / MIB : Double.NaN,
                SoakResource.NATIVE,
                metric(page, "process_resident_memory_bytes") / MIB,
                SoakResource.THREADS,
                metric(page, "jvm_threads_live_threads"),
                SoakResource.FILES,
                metric(page, "process_files_open_files"),
                SoakResource.DISK,
                (firstFreeBytes.getOrDefault(server, Double.NaN) - metric(page, "paxos_disk_free_bytes")) / MIB);
    }

    private static double metric(String page, String name) {
        return Pattern.compile("(?m)^" + name + "(?:\\{.*})? (\\d\\S*)")
                .matcher(page)
                .results()
                .mapToDouble(match -> Double.parseDouble(match.group(1)))
                .min()
                .orElse(Double.NaN);
    }

    /** The uptime alone misses the restart of a young process. The process id alone misses that of a container. */
    void requireSameProcess(Address server, String info) {
        String before = lastInfos.put(server, info);
        if (uptimeSeconds(info) < uptimeSeconds(before)
                || !InfoParser.field(info, "process_id").equals(InfoParser.field(before, "process_id"))) {
            throw new AssertionError(server.name() + " has restarted, which hides leaks");
        }
    }

    private static long uptimeSeconds(String info) {
        return InfoParser.number(InfoParser.field(info, "uptime_in_seconds")).orElse(-1);
    }

    private static String info(Address server) throws IOException {
        try (KvClient client = new KvClient(InetAddress.getByName(server.host))) {
            String reply = client.call(server.port, "INFO").reply();
            if (reply.startsWith("-NOAUTH")) {
                throw new IOException(server.name() + " needs a login; Soak needs servers without --users");
            }
            if (uptimeSeconds(reply) < 0) {
                throw new IOException(server.name() + " does not answer INFO; check that it is the --port of a"
                        + " running server without TLS: " + reply);
            }
            return reply;
        }
    }

    private static String fetch(Address server, String path) throws IOException {
        URL url = URI.create("http://" + server.host + ":" + server.adminPort + path)
                .toURL();
        URLConnection connection = url.openConnection(Proxy.NO_PROXY);
        connection.setConnectTimeout(TIMEOUT_MILLIS);
        connection.setReadTimeout(TIMEOUT_MILLIS);
        try (InputStream in = connection.getInputStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException failed) {
            throw new IOException("cannot read " + url + "; check --admin-port and --admin-host: " + failed, failed);
        }
    }
}
