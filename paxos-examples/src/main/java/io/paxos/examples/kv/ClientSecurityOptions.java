// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static io.paxos.examples.cli.BadFlagException.checkFlag;

import io.paxos.examples.cli.BadFlagException;
import io.paxos.examples.cli.OptionHost;
import io.paxos.examples.cli.OptionRange;
import io.paxos.examples.cli.OptionSwitch;
import io.paxos.examples.login.UsersFile;
import io.paxos.internal.session.SessionTable;
import io.paxos.transport.netty.CredentialSource;
import io.paxos.transport.netty.TlsMode;
import io.paxos.transport.netty.internal.connect.Address;
import io.paxos.transport.netty.internal.endpoint.SessionQuota;
import io.paxos.transport.netty.internal.tls.CredentialFiles;
import io.paxos.transport.netty.internal.tls.SecretSource;
import io.paxos.transport.netty.internal.tls.TlsCredentials;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of a server for logins and TLS on its ports for clients. */
public final class ClientSecurityOptions {

    private static final String USER_COMMAND =
            "paxos-kv user add admin --right admin --users users.txt --new-password-file admin.password";

    @Option(names = "--users", paramLabel = "FILE")
    private @Nullable Path users;

    @Option(names = "--user-sessions", paramLabel = "N")
    private int userSessions = SessionQuota.SESSIONS_DEFAULT;

    @Option(names = "--client-tls", paramLabel = "MODE")
    private @Nullable TlsMode mode;

    @Option(names = "--client-tls-certificate", paramLabel = "FILE")
    private @Nullable Path certificate;

    @Option(names = "--client-tls-key", paramLabel = "FILE")
    private @Nullable Path key;

    @Option(names = "--protected-mode", arity = "0..1", fallbackValue = "yes", paramLabel = "yes|no")
    private String protectedMode = "yes";

    /**
     * The ports of a server for clients.
     *
     * @param host the address on which they listen
     * @param names further hosts by which clients may reach them
     * @param hasClientPort whether one of them serves {@code PaxosClient}
     */
    public record Ports(String host, List<String> names, boolean hasClientPort, boolean hasGroups) {}

    /** Checks the form of the options. */
    public void validate(String host) {
        checkFlag(!host.isBlank(), "--host: is empty; set an address, such as 127.0.0.1 or 0.0.0.0");
        OptionHost.require("--host", host);
        OptionRange.require("--user-sessions", userSessions, 1, SessionTable.CLIENT_SESSIONS_MAX);
        checkFlag(
                OptionSwitch.parse(protectedMode).isPresent(),
                "--protected-mode: '" + protectedMode + "' is not yes or no");
        checkFlag(
                (certificate == null) == (key == null),
                "--client-tls-certificate and --client-tls-key need each other");
    }

    /**
     * Reads the files. Starts no thread.
     *
     * @throws IOException if the host is unknown
     * @throws LastingFailure if a file is unusable, or protected mode forbids the start
     */
    public ClientSecurity load(Ports ports, TlsOptions memberTls) throws IOException, LastingFailure {
        boolean isExposed = OptionHost.isReachableByOthers(ports.host());
        boolean isProtected = isExposed && OptionSwitch.parse(protectedMode).orElseThrow();
        if (isProtected && users == null) {
            OptionHost.requireKnown("--host", ports.host());
            throw new LastingFailure("--host: other machines can reach " + ports.host() + ", so clients need a login;"
                    + " create a user with `" + USER_COMMAND + "`, and set --users users.txt on each node. To serve"
                    + " every caller, set --protected-mode no");
        }
        UsersFile usersFile;
        try {
            usersFile = users == null ? null : new UsersFile(users, isProtected, ports.hasGroups());
        } catch (IOException unusable) {
            throw new LastingFailure("--users: " + unusable.getMessage());
        }
        TlsCredentials credentials = mode == TlsMode.OFF ? null : loadCredentials(ports, memberTls, isExposed);
        if (mode != null && mode != TlsMode.OFF && credentials == null) {
            throw new BadFlagException(
                    "--client-tls needs --cluster-secret-file, or --client-tls-certificate and" + " --client-tls-key");
        }
        TlsMode redisMode = mode != null
                ? mode
                : certificate != null ? TlsMode.REQUIRED : credentials != null ? TlsMode.OPTIONAL : TlsMode.OFF;
        TlsMode clientPortMode = mode == null && isProtected ? TlsMode.REQUIRED : redisMode;
        if (ports.hasClientPort() && clientPortMode == TlsMode.REQUIRED && credentials == null) {
            throw new LastingFailure("--host: other machines can reach " + ports.host() + ", so the port for"
                    + " PaxosClient needs TLS; " + TlsOptions.SECRET_ADVICE + ". If the network encrypts, set"
                    + " --client-tls off");
        }
        return new ClientSecurity(
                ports.host(),
                isExposed,
                usersFile,
                userSessions,
                new ClientSecurity.Tls(credentials, redisMode, clientPortMode));
    }

    /** Returns null if the node has none, or if only a member certificate exists and no client needs it. */
    private @Nullable TlsCredentials loadCredentials(Ports ports, TlsOptions memberTls, boolean isExposed)
            throws LastingFailure {
        SecretSource secret = memberTls.loadSecret();
        try {
            CredentialSource source;
            if (certificate != null && key != null) {
                source = new CredentialFiles(certificate, key, null);
            } else if (secret != null) {
                source = secret.forPort(Stream.concat(Stream.of(ports.host()), ports.names().stream())
                        .filter(name -> !new Address(name, 0).isWildcard())
                        .toList());
            } else {
                source = mode != null || isExposed ? memberTls.ownFiles() : null;
            }
            return source == null ? null : TlsCredentials.load(source, InstantSource.system());
        } catch (IOException unusable) {
            throw new LastingFailure("--client-tls: " + unusable.getMessage());
        }
    }
}
