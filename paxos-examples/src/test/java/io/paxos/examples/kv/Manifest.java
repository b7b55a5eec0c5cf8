// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.yaml.snakeyaml.Yaml;

/** Reads {@code docs/kubernetes.yaml}, and derives a pod's command line and environment as the kubelet does. */
final class Manifest {

    static final String POD = "StatefulSet/spec/template/spec/";
    static final String CONTAINER = POD + "containers/0/";

    private static final Pattern REFERENCE = Pattern.compile("\\$\\((\\w+)\\)");

    /** The first document of each kind. */
    private final Map<Object, Object> documents = new HashMap<>();

    Manifest() throws IOException {
        for (Object document : new Yaml().loadAll(Files.readString(Path.of("../docs/kubernetes.yaml")))) {
            documents.putIfAbsent(at(document, "kind"), document);
        }
    }

    /** Returns the value at a path such as {@code Service/spec/ports/0/port}. */
    String text(String path) {
        return at(documents, path).toString();
    }

    List<String> command() {
        List<String> words = new ArrayList<>();
        list(CONTAINER + "command").forEach(word -> words.add((String) word));
        list(CONTAINER + "args").forEach(word -> words.add((String) word));
        return words;
    }

    Map<String, String> environment(int index, String address) {
        Map<String, String> fields = Map.of(
                "metadata.labels['apps.kubernetes.io/pod-index']", Integer.toString(index), "status.podIP", address);
        Map<String, String> variables = new HashMap<>(OptionVariablesTest.SERVICE_LINKS);
        for (Object entry : list(CONTAINER + "env")) {
            String value = ((Map<?, ?>) entry).containsKey("value")
                    ? REFERENCE
                            .matcher((String) at(entry, "value"))
                            .replaceAll(name -> Matcher.quoteReplacement(variables.get(name.group(1))))
                    : Objects.requireNonNull(fields.get((String) at(entry, "valueFrom/fieldRef/fieldPath")));
            variables.put((String) at(entry, "name"), value);
        }
        return variables;
    }

    int port(String name) {
        return (Integer) at(named(CONTAINER + "ports", name), "containerPort");
    }

    String mountPath(String volume) {
        return (String) at(named(CONTAINER + "volumeMounts", volume), "mountPath");
    }

    private Object named(String path, String name) {
        return list(path).stream()
                .filter(entry -> at(entry, "name").equals(name))
                .findFirst()
                .orElseThrow();
    }

    private List<?> list(String path) {
        return (List<?>) at(documents, path);
    }

    private static Object at(Object root, String path) {
        Object value = root;
        for (String step : path.split("/", -1)) {
            value = value instanceof List<?> list ? list.get(Integer.parseInt(step)) : ((Map<?, ?>) value).get(step);
            Objects.requireNonNull(value, path);
        }
        return value;
    }
}
