// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.admin;

import ch.qos.logback.classic.LoggerContext;
import io.paxos.examples.cli.OptionRange;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The options of {@code paxos-kv server} for monitoring. */
public final class AdminOptions {
    @Option(
            names = "--admin-port",
            paramLabel = "PORT",
            description = "HTTP port for /live, /ready, /restartable, /metrics, /status and a status page. It also"
                    + " enables the MBean (default: 0, disabled).")
    private int port;

    @Option(
            names = "--admin-host",
            paramLabel = "HOST",
            description = "Address of the admin port (default: 127.0.0.1). There is no authentication.")
    private String host = "127.0.0.1";

    @Option(
            names = "--log-format",
            paramLabel = "FORMAT",
            description = "text, or json for one JSON object per line (default: text).")
    private String logFormat = "text";

    /**
     * Checks the options, and selects the log format.
     *
     * @param otherPorts the ports that this server uses for members and clients
     */
    public void apply(CommandLine command, List<Integer> otherPorts) {
        OptionRange.require(command, "--admin-port", port, 0, 65_535);
        if (port != 0 && otherPorts.contains(port)) {
            throw new ParameterException(
                    command, "--admin-port: " + port + " is already a port for members or clients");
        }
        if (host.isBlank()) {
            throw new ParameterException(command, "--admin-host: the address is empty");
        }
        if (logFormat.equals("json")) {
            JsonLogLayout.install((LoggerContext) LoggerFactory.getILoggerFactory());
        } else if (!logFormat.equals("text")) {
            throw new ParameterException(command, "--log-format: '" + logFormat + "' is not text or json");
        }
    }

    /**
     * Opens the admin port, if it is enabled. With a disabled port, the metrics library (Micrometer) is never loaded.
     */
    public Optional<AdminServer> open(Supplier<ServerHealth> health, Supplier<InfoWriter> info) throws IOException {
        return port == 0 ? Optional.empty() : Optional.of(AdminServer.open(host, port, health, info));
    }
}
