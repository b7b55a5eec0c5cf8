// SPDX-License-Identifier: Apache-2.0
package io.paxos.architecture;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The allowed dependencies between layers. A layer is a package below the root, with its subpackages. Give the reason
 * for a new dependency here:
 *
 * <ul>
 *   <li>{@code simulation} uses {@code typed}, because the default model needs only the codec of the commands.
 *   <li>{@code consumer} uses {@code callback} for its own threads, so that a blocked store delays no node or client.
 *   <li>{@code typed} uses {@code store} for the hash of a row.
 *   <li>{@code rocksdb} uses {@code callback} for the thread that frees disk space after a split.
 *   <li>{@code journal} uses {@code hostlog}. Groups share forces, but repair and retention stay per replica.
 *   <li>{@code host} uses {@code node} and {@code transport}, so that the simulator runs the parts that groups share.
 *   <li>{@code backup} uses {@code time} to read all groups at one time.
 *   <li>{@code beat} uses {@code driver} to read the state of each replica.
 *   <li>{@code relay} uses {@code apply} and {@code node} for the levels and the pages that it carries.
 * </ul>
 */
final class LayerTable {
    /** The root package, which is the API for applications. */
    static final String HOST = "(root)";

    /** The packages that use no clock, thread, file, socket, logger, global randomness or hash order. */
    static final Set<String> PURE = Set.of(
            "model",
            "message",
            "protocol",
            "synod",
            "session.client",
            "figures",
            "placement",
            "relay",
            "split",
            "exchange",
            "courier",
            "time",
            "commit.run");

    private static final Map<String, Set<String>> MAY_USE = new LinkedHashMap<>();

    static {
        MAY_USE.put("model", Set.of());
        MAY_USE.put("pass", Set.of());
        MAY_USE.put("message", Set.of("model"));
        MAY_USE.put("protocol", Set.of("model", "message"));
        MAY_USE.put("synod", Set.of("model"));
        MAY_USE.put("time", Set.of("model", "message"));
        MAY_USE.put("figures", Set.of("message"));
        MAY_USE.put("storage", Set.of());
        MAY_USE.put("hostlog", Set.of("model", "storage"));
        MAY_USE.put("journal", Set.of("model", "storage", "hostlog"));
        MAY_USE.put("snapshot", Set.of("model", "storage"));
        MAY_USE.put("split", Set.of("model"));
        MAY_USE.put("backup", Set.of("model", "storage", "journal", "snapshot", "split", "placement", "time"));
        MAY_USE.put("session", Set.of("model", "split"));
        MAY_USE.put("transport", Set.of("model", "message"));
        MAY_USE.put("event", Set.of("model", "storage"));
        MAY_USE.put("exchange", Set.of("model", "message", "split"));
        MAY_USE.put("transaction", Set.of());
        MAY_USE.put("commit", Set.of("model", "session", "exchange", "transaction"));
        MAY_USE.put(
                "apply",
                Set.of("model", "message", "session", "storage", "snapshot", "event", "split", "exchange", "time"));
        MAY_USE.put("driver", Set.of("model", "message", "protocol", "session", "transport", "apply", "split", "time"));
        MAY_USE.put(
                "node",
                Set.of(
                        "model",
                        "message",
                        "protocol",
                        "session",
                        "storage",
                        "hostlog",
                        "journal",
                        "snapshot",
                        "event",
                        "apply",
                        "time",
                        "driver"));
        // The simulator and the runtime both run the node, and do not know each other.
        MAY_USE.put("beat", Set.of("model", "message", "protocol", "transport", "driver", "node"));
        MAY_USE.put("placement", Set.of("model", "message", "split"));
        MAY_USE.put("courier", Set.of("model", "session", "placement", "exchange"));
        MAY_USE.put(
                "relay",
                Set.of("model", "message", "session", "apply", "node", "placement", "exchange", "courier", "commit"));
        MAY_USE.put(
                "host",
                Set.of(
                        "model",
                        "message",
                        "protocol",
                        "storage",
                        "hostlog",
                        "journal",
                        "transport",
                        "apply",
                        "driver",
                        "node",
                        "pass",
                        "beat",
                        "relay",
                        "split",
                        "time",
                        "placement"));
        MAY_USE.put("instance", Set.of());
        MAY_USE.put("health", Set.of());
        Set<String> simulated = new HashSet<>(MAY_USE.keySet());
        simulated.add(HOST);
        MAY_USE.put("callback", Set.of());
        simulated.add("callback"); // LayerRules keeps it out of simulated runs.
        MAY_USE.put("runtime", Set.copyOf(MAY_USE.keySet()));
        MAY_USE.put(HOST, Set.copyOf(MAY_USE.keySet()));
        MAY_USE.put("wallclock", Set.of());
        simulated.add("wallclock");
        MAY_USE.put("store", Set.of("model", "storage"));
        MAY_USE.put("typed", Set.of(HOST, "model", "store", "transaction"));
        simulated.add("typed");
        MAY_USE.put("consumer", Set.of(HOST, "model", "callback"));
        MAY_USE.put("testing", Set.of(HOST, "model", "transport", "instance"));
        MAY_USE.put("simulation", Set.copyOf(simulated));
        // No layer may use this one, because Micrometer can be absent at run time.
        MAY_USE.put("micrometer", Set.of(HOST, "model"));
        // The same holds for java.sql and RocksDB.
        MAY_USE.put("sqlite", Set.of(HOST, "model", "typed", "store"));
        MAY_USE.put("rocksdb", Set.of(HOST, "model", "typed", "store", "storage", "callback"));
    }

    private final String root;

    /** Creates the table for a root package: {@code io.paxos}, or that of the fixtures. */
    LayerTable(String root) {
        this.root = root;
    }

    String root() {
        return root;
    }

    boolean contains(JavaClass type) {
        String name = type.getPackageName();
        return name.equals(root) || name.startsWith(root + ".");
    }

    boolean isIn(JavaClass type, Set<String> layers) {
        return contains(type)
                && (layers.contains(layerOf(type))
                        || layers.stream()
                                .anyMatch(name -> type.getPackageName().equals(root + "." + name)));
    }

    String layerOf(JavaClass type) {
        if (type.getName().equals(root + ".journal.Storage")) {
            return "storage"; // the released name of storage.Storage
        }
        String name = type.getPackageName();
        return name.equals(root)
                ? HOST
                : List.of(name.substring(root.length() + 1).split("\\.", -1)).get(0);
    }

    /** Requires that the table contains every layer, and every dependency between layers. */
    ArchCondition<JavaClass> followTheTable() {
        return new ArchCondition<>("use only the layers that the table allows") {
            @Override
            public void check(JavaClass type, ConditionEvents events) {
                String from = layerOf(type);
                Set<String> allowed = MAY_USE.get(from);
                if (allowed == null) {
                    events.add(SimpleConditionEvent.violated(
                            type, type.getName() + " is in the layer " + from + ", which is not in the table"));
                    return;
                }
                for (Dependency dependency : type.getDirectDependenciesFromSelf()) {
                    JavaClass target = dependency.getTargetClass().getBaseComponentType();
                    if (!contains(target)) {
                        continue;
                    }
                    String to = layerOf(target);
                    if (!to.equals(from) && !allowed.contains(to)) {
                        events.add(SimpleConditionEvent.violated(
                                type, from + " must not use " + to + ": " + dependency.getDescription()));
                    }
                }
            }
        };
    }
}
