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
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The allowed dependencies between packages. Names omit {@code io.paxos} and {@code internal}. A package belongs to the
 * <em>row</em> with the longest matching name. Give the reason for a new dependency here:
 *
 * <ul>
 *   <li>{@code simulation} uses {@code typed}, because the default model needs only the codec of the commands.
 *   <li>{@code consumer} uses {@code node.callback} for its threads, so that a blocked store delays no node or client.
 *   <li>{@code consumer} uses {@code facade} to recognize the reader of a node, and to report to its health.
 *   <li>{@code opentelemetry} uses {@code facade} for the position of a command, which {@code submit} omits.
 *   <li>{@code micrometer} uses {@code facade} to bind its meters without starting a node that Spring has prepared.
 *   <li>{@code node.driver} uses {@code base.health} to say what an automatic join waits for.
 *   <li>{@code consumer} and {@code host.backup} use {@code base.jvm} to unwrap the failures of futures.
 *   <li>{@code typed} uses {@code store} for the hash of a row, and {@code base.jvm} for the running check.
 *   <li>{@code store.rocksdb} uses {@code node.callback} for the thread that frees disk space after a split.
 *   <li>{@code transport} uses {@code storage} to record that the member port is closed.
 *   <li>{@code journal} uses {@code hostlog}. Groups share forces, but repair and retention stay per replica.
 *   <li>{@code host} uses {@code node.work} and {@code transport}, so that the simulator runs what groups share.
 *   <li>{@code host} uses {@code snapshot} to check the files of a dormant replica.
 *   <li>{@code host.link} uses {@code node.driver} to read the state of each replica.
 *   <li>{@code host.relay} uses {@code node.apply} and {@code node.work} for the values of reads and pages.
 *   <li>{@code consumer} uses {@code tables.state} to recognize the entries that a store in tables causes.
 *   <li>{@code tables} uses {@code base.jvm} for the future of an update.
 *   <li>{@code tables} uses {@code facade} for the link of a remote client.
 *   <li>{@code tables.runtime} uses {@code node.callback}, so that a blocked callback delays no other update.
 *   <li>{@code tables.runtime} uses {@code facade} for the node's limit of commands, and its switch of formats.
 *   <li>{@code testing} uses {@code tables} to run each function twice, and {@code typed} to check each step.
 *   <li>{@code testing} uses {@code facade} for the ballots and transports of nodes, and {@code storage} to delete
 *       directories.
 * </ul>
 */
final class LayerTable {
    /** The root package, which is the API for applications. */
    static final String API = "(root)";

    /** The five layers. Each uses only those before it. The API types count as part of the last one. */
    static final List<String> LAYERS = List.of("protocol", "node", "group", "host", "facade");

    /** The values, formats and files below the first layer. */
    static final Set<String> BELOW_THE_LAYERS =
            names("base model message session journal snapshot storage hostlog transport transaction");

    /** The rows that use no clock, thread, file, socket, logger, global randomness or hash order. */
    static final Set<String> PURE = names(
            "base model message protocol node.client node.figures node.time",
            "group.exchange group.sender host.placement host.relay host.courier simulation.synod",
            "tables.state tables.batch tables.queue tables.remote");

    /** Each row that may log uses this one. */
    private static final String LOG = "base.log";

    private static final Map<String, Set<String>> MAY_USE = new LinkedHashMap<>();

    static {
        row("model", "base");
        row("base", "model message");
        row("base.jvm", "base");
        row("base.health");
        row(LOG, "base");
        row("message", "base model");
        row("session", "base model");
        row("transaction", "base model");
        row("storage", "base");
        row("transport", "base model message storage");
        row("hostlog", "base model storage");
        row("journal", "base model storage hostlog");
        row("snapshot", "base model storage");
        row("inspection", "model journal snapshot");

        row("protocol", "base model message");

        row("node.time", "base model message");
        row("node.figures", "message");
        row("node.event", "base model storage");
        row("node.client", "base model session");
        row("node.failure", "base model message storage");
        row("node.backup", "base model message storage journal snapshot node.failure");
        row("node.apply", "base model message session storage snapshot node.event node.failure node.time");
        row(
                "node.driver",
                "base base.health model message session transport protocol",
                "node.apply node.client node.failure node.time");
        row(
                "node.work",
                "base model message session storage hostlog journal snapshot protocol",
                "node.apply node.driver node.event node.failure node.time");
        row("node.callback");
        rowForAllAbove("node.runtime");

        row("group.exchange", "base model message node.apply node.failure");
        row("group.sender", "base model session transaction node.client node.time group.exchange");
        row("group", "base model message storage node.apply node.failure node.time node.work group.exchange");

        row("host.placement", "base model");
        row("host.courier", "base model session node.client group.exchange host.placement");
        row(
                "host.relay",
                "base model message session node.apply node.client node.work",
                "group.exchange group.sender host.placement host.courier");
        row("host.link", "base base.jvm model message transport protocol node.driver node.work host");
        row(
                "host",
                "base model message storage hostlog journal snapshot transport protocol",
                "node.apply node.driver node.time node.work group host.placement host.relay host.link");
        row("host.backup", "base base.jvm model storage journal snapshot node.backup group.sender host.placement");
        rowForAllAbove("host.runtime");

        rowForAllAbove("facade", API);
        rowForAllAbove(API);

        // The simulator and the runtimes both run nodes and hosts, and do not know each other.
        row("simulation.synod", "base model");
        row("simulation.wallclock");
        rowForAllAbove("simulation", "typed");
        MAY_USE.get("simulation").removeAll(names("node.runtime host.runtime facade"));

        row("store", "base model storage");
        row("json", "base base.jvm");
        row("typed", API, "base base.jvm json model store transaction");
        row("consumer", API, "base base.jvm model node.callback facade tables.state");
        row("tables.state", API, "base model store");
        row("tables.batch", API, "base tables.state");
        row("tables.queue", API, "base tables.state tables.batch");
        row("tables.codec", "base");
        row("tables.catalog", API, "base json tables.state tables.batch tables.codec");
        row("tables.remote", API, "base model tables.state tables.batch tables.catalog");
        row(
                "tables.runtime",
                API,
                "base tables.queue tables.remote",
                "tables.catalog model node.callback facade tables.state tables.batch");
        row(
                "tables",
                API,
                "tables.catalog base base.jvm json model typed tables.state tables.batch tables.codec tables.runtime",
                "tables.queue facade");
        row("testing", API, "base base.jvm model storage transport facade tables typed");

        // No other row may use these, because their libraries can be absent at run time.
        row("micrometer", API, "base.jvm model facade");
        row("opentelemetry", API, "base.jvm model transaction facade");
        row("sqlite", API, "base base.jvm model storage typed store");
        row("store.rocksdb", "base base.jvm model storage store node.callback");
        row("rocksdb", API, "base model storage typed store store.rocksdb");

        MAY_USE.forEach((name, mayUse) -> {
            if (!PURE.contains(name)) {
                mayUse.add(LOG);
            }
        });
    }

    private static void row(String name, String... mayUse) {
        MAY_USE.put(name, names(mayUse));
    }

    private static void rowForAllAbove(String name, String... more) {
        Set<String> mayUse = names(more);
        mayUse.addAll(MAY_USE.keySet());
        MAY_USE.put(name, mayUse);
    }

    /** Splits each text at its spaces. */
    static Set<String> names(String... texts) {
        return Stream.of(texts)
                .flatMap(text -> Stream.of(text.split(" ", -1)))
                .collect(Collectors.toCollection(HashSet::new));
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

    boolean isIn(JavaClass type, Set<String> rows) {
        return contains(type) && rows.contains(rowOf(type));
    }

    /** Returns the package of the type, in the form of the table. */
    String packageOf(JavaClass type) {
        String name = type.getPackageName();
        if (type.getName().matches(".*\\.(Journal|Snapshot)Inspection(\\$.*)?")) {
            return "inspection"; // Their exported packages share a name with the internal ones.
        }
        return name.equals(root) ? API : name.substring(root.length() + 1).replaceFirst("^internal\\.", "");
    }

    /** Returns the type's package itself if no row matches. */
    private String rowOf(JavaClass type) {
        String name = packageOf(type);
        String row = name;
        while (!MAY_USE.containsKey(row) && row.contains(".")) {
            row = row.substring(0, row.lastIndexOf('.'));
        }
        return MAY_USE.containsKey(row) ? row : name;
    }

    /** Returns the first part of the package's name, such as {@code node}. */
    private String layerOf(JavaClass type) {
        return packageOf(type).replaceFirst("\\..*", "");
    }

    /** Anything that is built on the API has the highest rank. */
    private static int rankOf(String layer) {
        int index = LAYERS.indexOf(layer.equals(API) ? "facade" : layer);
        return index >= 0 || BELOW_THE_LAYERS.contains(layer) ? index : LAYERS.size();
    }

    /** Requires that the table has a row for every package, and allows every dependency between rows. */
    ArchCondition<JavaClass> followTheTable() {
        ArchCondition<JavaClass> haveARow = new ArchCondition<>("be in the table") {
            @Override
            public void check(JavaClass type, ConditionEvents events) {
                // A layer's own package may hold just its documentation.
                if (!MAY_USE.containsKey(rowOf(type)) && !type.getSimpleName().equals("package-info")) {
                    String text = type.getName() + " is in the package " + rowOf(type) + ", which is not in the table";
                    events.add(SimpleConditionEvent.violated(type, text));
                }
            }
        };
        return haveARow.and(useOnly(
                "the rows that the table allows",
                this::rowOf,
                (from, to) -> MAY_USE.getOrDefault(from, Set.of()).contains(to)));
    }

    /** Holds whatever the table allows, so that a new entry there cannot tie a layer to a higher one. */
    ArchCondition<JavaClass> useNoHigherLayer() {
        return useOnly("lower layers", this::layerOf, (from, to) -> rankOf(to) <= rankOf(from));
    }

    ArchCondition<JavaClass> leaveTheRolesToTheProtocol() {
        return useOnly(
                "the protocol's own package",
                this::packageOf,
                (from, to) -> from.startsWith("protocol") || !to.startsWith("protocol."));
    }

    private ArchCondition<JavaClass> useOnly(
            String description, Function<JavaClass, String> nameOf, BiPredicate<String, String> mayUse) {
        return new ArchCondition<>("use only " + description) {
            @Override
            public void check(JavaClass type, ConditionEvents events) {
                String from = nameOf.apply(type);
                Map<JavaClass, Dependency> byTarget = new LinkedHashMap<>();
                for (Dependency dependency : type.getDirectDependenciesFromSelf()) {
                    byTarget.putIfAbsent(dependency.getTargetClass().getBaseComponentType(), dependency);
                }
                byTarget.forEach((target, dependency) -> {
                    String to = contains(target) ? nameOf.apply(target) : from;
                    if (!to.equals(from) && !mayUse.test(from, to)) {
                        events.add(SimpleConditionEvent.violated(
                                type, from + " must not use " + to + ": " + dependency.getDescription()));
                    }
                });
            }
        };
    }
}
