// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.admin;

import static io.paxos.examples.cli.BadFlagException.checkFlag;
import static io.paxos.examples.cli.BadFlagException.readFlags;

import ch.qos.logback.classic.LoggerContext;
import io.paxos.examples.cli.BadFlagException;
import io.paxos.examples.cli.OptionHost;
import io.paxos.examples.cli.OptionRange;
import io.paxos.transport.netty.admin.AdminServer;
import io.paxos.transport.netty.admin.AdminServerBuilder;
import io.paxos.transport.netty.internal.connect.Address;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Option;

/** The options of a server for monitoring and for its admin port. */
public final class AdminOptions {

    @Option(names = "--admin-port", paramLabel = "PORT", descriptionKey = "admin.admin-port")
    private int port;

    @Option(names = "--admin-host", paramLabel = "HOST")
    private String host = "127.0.0.1";

    @Option(names = "--admin-secret-file", paramLabel = "FILE")
    private @Nullable Path secretFile;

    @Option(names = "--log-format", paramLabel = "FORMAT")
    private String logFormat = "text";

    private @Nullable AdminServerBuilder builder;

    /**
     * Checks the options, and selects the log format.
     *
     * @param otherPorts the ports that this server uses for members and clients
     */
    public void apply(List<Integer> otherPorts) {
        OptionRange.require("--admin-port", port, 0, 65_535);
        if (port != 0 && otherPorts.contains(port)) {
            throw new BadFlagException("--admin-port: " + port + " is already a port for members or clients");
        }
        checkFlag(!host.isBlank(), "--admin-host: the address is empty");
        if (port != 0) {
            OptionHost.require("--admin-host", host);
        }
        builder = port == 0 ? null : AdminServer.on(host, port);
        if (secretFile != null) {
            allowChanges(secretFile);
        }
        if (logFormat.equalsIgnoreCase("json")) {
            JsonLogLayout.install((LoggerContext) LoggerFactory.getILoggerFactory());
        } else if (!logFormat.equalsIgnoreCase("text")) {
            throw new BadFlagException("--log-format: '" + logFormat + "' is not text or json");
        }
    }

    private void allowChanges(Path file) {
        if (builder == null) {
            throw new BadFlagException("--admin-secret-file needs --admin-port");
        }
        AdminServerBuilder admin = builder;
        var _ = readFlags("--admin-secret-file: ", () -> admin.secret(SecretOption.read(file)));
    }

    /** Returns whether the server has an admin port. */
    public boolean isEnabled() {
        return builder != null;
    }

    /**
     * Opens the admin port, which must be enabled.
     *
     * @param settings adds the settings of the server
     */
    public AdminServer open(UnaryOperator<AdminServerBuilder> settings) throws IOException {
        try (Socket socket = new Socket()) {
            socket.bind(new Address(host, 0).resolveForBind());
        } catch (IOException e) {
            throw new IOException("--admin-host: " + host + " is not an address of this machine", e);
        }
        try {
            return settings.apply(Objects.requireNonNull(builder)).start();
        } catch (IOException e) {
            String cause = Objects.requireNonNullElse(e.getCause(), e).getMessage();
            throw new IOException("--admin-port: " + port + " is taken or needs privileges (" + cause + ")", e);
        }
    }
}
