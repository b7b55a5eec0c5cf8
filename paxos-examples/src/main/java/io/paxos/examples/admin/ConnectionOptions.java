// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.admin;

import io.paxos.examples.login.LoginOptions;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/** The options with which the commands {@code member}, {@code host} and {@code group} reach a cluster. */
public final class ConnectionOptions {
    private static final String DEFAULT_SERVER = "127.0.0.1:7001";

    @Option(
            names = "--server",
            scope = ScopeType.INHERIT,
            paramLabel = "HOST:PORT",
            description = "The admin port of any member, as http://HOST:PORT, or the Redis port of a key-value"
                    + " server. Separate several by commas (default: " + DEFAULT_SERVER + ").")
    private @Nullable String servers;

    @Mixin
    SecretOption secret = new SecretOption();

    @Mixin
    LoginOptions login = new LoginOptions();

    /**
     * Returns the ports for {@code MEMBER}, {@code HOST} or {@code GROUP}, in the given order.
     *
     * @throws IllegalArgumentException if an address, the secret or the login is unusable
     */
    public CommandPorts ports(String command) {
        List<ServerAddress> addresses = ServerAddress.parseList("--server", servers == null ? DEFAULT_SERVER : servers);
        return new CommandPorts(command, addresses, secret.value(), login.read());
    }
}
