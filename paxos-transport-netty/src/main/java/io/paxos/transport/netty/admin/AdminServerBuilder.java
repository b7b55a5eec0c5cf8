// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.admin;

import io.paxos.PaxosServer;
import io.paxos.transport.netty.CredentialSource;
import io.paxos.transport.netty.internal.connect.Address;
import io.paxos.transport.netty.internal.tls.CredentialFiles;
import io.paxos.transport.netty.internal.tls.TlsCredentials;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.DoubleSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Configures an {@link AdminServer}. Not thread-safe.
 *
 * <p>The server calls the suppliers for each request, on its own threads. A supplier that blocks delays the requests
 * that need it, but never {@code /live}. Any client can read what the suppliers return, so return no user data.
 */
public final class AdminServerBuilder {

    private final Address address;
    private final List<Supplier<List<String>>> obstacles = new ArrayList<>();
    private final List<Supplier<List<String>>> warnings = new ArrayList<>();
    private final List<ApplicationFigure> figures = new ArrayList<>();
    private Supplier<Map<String, ?>> fields = Map::of;
    private String application = "";
    private @Nullable PaxosServer server;
    private @Nullable AdminSecret secret;
    private @Nullable Supplier<String> metrics;
    private @Nullable TlsCredentials credentials;

    AdminServerBuilder(Address address) {
        this.address = address;
    }

    /**
     * Sets the node or the host. Without one, the port reports a node that is starting, until
     * {@link AdminServer#attach}. For a host, the status page shows where each group lives.
     */
    public AdminServerBuilder server(PaxosServer started) {
        server = Objects.requireNonNull(started, "server");
        return this;
    }

    /**
     * Allows changes to clients that send {@code Authorization: Bearer SECRET}. Default: no client can change anything.
     * From another machine, send the secret over {@linkplain #tls TLS}.
     *
     * @param text 16 to 1,024 printable ASCII characters. White space at either end is ignored
     * @throws IllegalArgumentException also for null, and for a placeholder such as <code>$&#123;SECRET&#125;</code>
     */
    public AdminServerBuilder secret(String text) {
        secret = new AdminSecret(text);
        return this;
    }

    /**
     * Offers TLS with a certificate chain in any order, and an unencrypted private key. Reads both PEM files at once.
     * The server reloads them each minute, and adds their expiry and problems to the node's metrics and health.
     *
     * <p>The same port still serves plain HTTP, for probes and Prometheus. Default: the port offers TLS once a node
     * with a cluster secret is attached.
     *
     * @throws IllegalArgumentException if a file is missing or invalid, or the key belongs to no certificate
     */
    public AdminServerBuilder tls(Path certificateChain, Path privateKey) {
        return tlsFrom(new CredentialFiles(certificateChain, privateKey, null));
    }

    /** Like {@link #tls}, with credentials that need not be files. */
    public AdminServerBuilder tlsFrom(CredentialSource source) {
        try {
            credentials = TlsCredentials.load(Objects.requireNonNull(source, "source"), InstantSource.system());
        } catch (IOException unusable) {
            throw new IllegalArgumentException("tls: " + unusable.getMessage(), unusable);
        }
        return this;
    }

    /**
     * Adds a check that returns why the application is not ready. An exception counts as such a reason. The reason then
     * names only its class, and the log has its text.
     */
    public AdminServerBuilder readiness(Supplier<List<String>> reasons) {
        obstacles.add(Objects.requireNonNull(reasons, "readiness"));
        return this;
    }

    /** Adds a check that returns problems for the operator. The server stays ready. */
    public AdminServerBuilder warnings(Supplier<List<String>> reasons) {
        warnings.add(Objects.requireNonNull(reasons, "warnings"));
        return this;
    }

    /**
     * Adds a number to the status page, {@code /status} and {@code /metrics}.
     *
     * @param name lower-case words with dots, such as {@code orders.open}. The page shows a name that ends in
     *     {@code bytes} in MiB
     * @param description the label on the page
     */
    public AdminServerBuilder figure(String name, String description, DoubleSupplier value) {
        ApplicationFigure figure = new ApplicationFigure(name, description, value);
        if (figures.stream().anyMatch(other -> other.key().equals(figure.key()))) {
            throw new IllegalArgumentException("figure: " + name + " appears twice");
        }
        figures.add(figure);
        return this;
    }

    /** Adds fields to {@code /status} and {@code /info}. They replace earlier fields of the same name. */
    public AdminServerBuilder fields(Supplier<Map<String, ?>> more) {
        Objects.requireNonNull(more, "fields");
        Supplier<Map<String, ?>> earlier = fields;
        fields = () -> {
            Map<String, Object> all = new LinkedHashMap<>(earlier.get());
            all.putAll(more.get());
            return all;
        };
        return this;
    }

    /**
     * Serves the application's own Prometheus text as {@code /metrics}, such as {@code registry::scrape} of Micrometer.
     * Bind {@code PaxosMetrics} to that registry. A second call replaces the first. Default: the node's metrics, which
     * need no library.
     */
    public AdminServerBuilder metrics(Supplier<String> prometheusText) {
        metrics = Objects.requireNonNull(prometheusText, "metrics");
        return this;
    }

    /** Names the application and its version in the footer of the status page. Default: none. */
    public AdminServerBuilder application(String name) {
        application = Objects.requireNonNull(name, "application");
        return this;
    }

    /**
     * Opens the port.
     *
     * @throws IOException if the address cannot be bound
     */
    public AdminServer start() throws IOException {
        AdminSettings settings = new AdminSettings(
                application,
                secret,
                List.copyOf(obstacles),
                List.copyOf(warnings),
                List.copyOf(figures),
                fields,
                metrics,
                new AtomicLong());
        return new AdminServer(address, settings, credentials, server);
    }
}
