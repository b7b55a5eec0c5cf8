// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kubernetes;

import io.paxos.examples.kv.Tools;
import io.paxos.examples.manual.ShopProject;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import tools.jackson.databind.json.JsonMapper;

/** The service of {@code docs/one-log/spring-boot.md}, in {@code docs/kubernetes-spring.yaml}. */
final class ShopApplication implements Application {
    private static final JsonMapper JSON = new JsonMapper();

    /** A {@code ValueMachine} would undo the failed command. The user's own class around it cannot. */
    private static final String BUG = """
            StateMachine inner = Stock.machine();
            return (StateMachine) java.lang.reflect.Proxy.newProxyInstance(
                    Shop.class.getClassLoader(), new Class<?>[] {StateMachine.class}, (proxy, method, arguments) -> {
                if (method.getName().equals("apply")
                        && new String(((io.paxos.model.Entry) arguments[0]).command()).contains("poison")) {
                    throw new IllegalStateException("a bug");
                }
                return method.invoke(inner, arguments);
            });
            """;

    @Override
    public Names names() {
        return new Names("shop", 0, "shop", "shop", "shop-members", "PAXOS_PEERS");
    }

    @Override
    public void buildImage(Path root, boolean hasBug) throws IOException {
        Path directory = root.resolve("opt/shop");
        List<String> sources = ShopProject.sources().stream()
                .filter(source -> !source.contains("@Test") && !source.contains("class FirstStock"))
                .map(source -> hasBug ? source.replace("return Stock.machine();", BUG) : source)
                .toList();
        ShopProject.compile(sources, directory.resolve("classes"));
        List<String> entries = new ArrayList<>(List.of("classes/"));
        for (String entry : ShopProject.CLASS_PATH.split(File.pathSeparator, -1)) {
            if (!entry.matches(".*(test|junit|mockito|byte-buddy)[^/]*")) {
                String copy = entries.size() + "-" + Path.of(entry).getFileName();
                Tools.must("cp", "-r", entry, directory.resolve(copy).toString());
                entries.add(Files.isDirectory(Path.of(entry)) ? copy + "/" : copy);
            }
        }
        var manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes().put(Attributes.Name.MAIN_CLASS, "shop.Shop");
        manifest.getMainAttributes().put(Attributes.Name.CLASS_PATH, String.join(" ", entries));
        new JarOutputStream(Files.newOutputStream(directory.resolve("shop.jar")), manifest).close();
    }

    @Override
    public OptionalLong increment(String address, String counter) {
        try {
            var request = (HttpURLConnection)
                    URI.create("http://" + address + ":8080/stock").toURL().openConnection(Proxy.NO_PROXY);
            request.setConnectTimeout(1_000);
            request.setReadTimeout(5_000);
            request.setDoOutput(true);
            request.setRequestProperty("Content-Type", "application/json");
            request.getOutputStream().write(JSON.writeValueAsBytes(Map.of("item", counter, "count", 1)));
            try (InputStream reply = request.getInputStream()) {
                return OptionalLong.of(JSON.readTree(reply).required("level").asLong());
            }
        } catch (IOException | tools.jackson.core.JacksonException refusedOrUnknown) {
            return OptionalLong.empty();
        }
    }
}
