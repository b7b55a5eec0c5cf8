// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static io.paxos.examples.cli.BadFlagException.checkFlag;

import io.paxos.examples.cli.BadFlagException;
import io.paxos.examples.cli.OptionHost;
import io.paxos.examples.cli.OptionRange;
import io.paxos.examples.cli.OptionSwitch;
import io.paxos.examples.login.UsersFile;
import io.paxos.internal.session.SessionTable;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.TlsMode;
import io.paxos.transport.netty.internal.endpoint.SessionQuota;
import io.paxos.transport.netty.internal.tls.CredentialFiles;
import io.paxos.transport.netty.internal.tls.TlsCredentials;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of a server for logins and TLS on its two ports for clients. */
final class ClientSecurityOptions {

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
    private String protectedMode = "no";

    void validate(String host, TlsOptions memberTls) {
        checkFlag(!host.isBlank(), "--host: is empty; set an address, such as 127.0.0.1 or 0.0.0.0");
        OptionHost.require("--host", host);
        OptionRange.require("--user-sessions", userSessions, 1, SessionTable.CLIENT_SESSIONS_MAX);
        checkFlag(
                OptionSwitch.parse(protectedMode).isPresent(),
                "--protected-mode: '" + protectedMode + "' is not yes or no");
        checkFlag(
                (certificate == null) == (key == null),
                "--client-tls-certificate and --client-tls-key need each other");
        if (mode() != TlsMode.OFF && files(memberTls) == null) {
            throw new BadFlagException("--client-tls needs --client-tls-certificate and --client-tls-key");
        }
    }

    private TlsMode mode() {
        return mode != null ? mode : certificate != null ? TlsMode.REQUIRED : TlsMode.OFF;
    }

    private @Nullable CredentialFiles files(TlsOptions memberTls) {
        return certificate != null && key != null ? new CredentialFiles(certificate, key, null) : memberTls.ownFiles();
    }

    /**
     * Reads the files. Starts no thread.
     *
     * @param host the address on which the server listens for clients
     * @throws LastingFailure if a file is unusable, or protected mode forbids the start
     */
    ClientSecurity load(NodeId node, String host, TlsOptions memberTls, boolean hasGroups) throws LastingFailure {
        boolean isExposed = !isLoopback(host);
        boolean needsLogins = isExposed && OptionSwitch.parse(protectedMode).orElseThrow();
        if (needsLogins && users == null) {
            throw new LastingFailure(
                    "--protected-mode: others can reach " + host + ", and clients need no login; set --users");
        }
        UsersFile usersFile;
        try {
            usersFile = users == null ? null : new UsersFile(users, needsLogins, hasGroups);
        } catch (IOException unusable) {
            throw new LastingFailure("--users: " + unusable.getMessage());
        }
        CredentialFiles files = mode() == TlsMode.OFF ? null : files(memberTls);
        try {
            TlsCredentials credentials = files == null ? null : TlsCredentials.load(files, InstantSource.system());
            return new ClientSecurity(node, host, isExposed, usersFile, userSessions, credentials, mode());
        } catch (IOException unusable) {
            throw new LastingFailure("--client-tls: " + unusable.getMessage());
        }
    }

    static boolean isLoopback(String host) {
        try {
            return Stream.of(InetAddress.getAllByName(host)).allMatch(InetAddress::isLoopbackAddress);
        } catch (UnknownHostException unknown) {
            return false; // the name may exist when the server binds its port
        }
    }
}
