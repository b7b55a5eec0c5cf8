// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.admin;

import io.paxos.examples.admin.PortReply.Code;
import io.paxos.examples.login.ServerLogin;
import io.paxos.internal.base.PlainText;
import io.paxos.transport.netty.internal.operator.MemberListing;
import java.io.IOException;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/** Sends one of the commands {@code MEMBER}, {@code HOST} and {@code GROUP} to Redis ports or admin ports. */
public final class CommandPorts {

    private static final int REPLY_TIMEOUT_MILLIS = 10_000;

    private final String command;

    /** The nodes to ask. The first one is in use. */
    private final List<ServerAddress> servers;

    private final String secret;
    private final ServerLogin login;

    /** @param secret for admin ports; may be empty */
    public CommandPorts(String command, List<ServerAddress> servers, String secret, ServerLogin login) {
        this.command = command;
        this.servers = new ArrayList<>(servers);
        this.secret = secret;
        this.login = login;
    }

    /** Returns all servers, beginning with the one in use. */
    List<ServerAddress> servers() {
        return List.copyOf(servers);
    }

    /** Returns the server in use. */
    public ServerAddress current() {
        return servers.get(0);
    }

    /** Uses the next server from now on. */
    void rotate() {
        Collections.rotate(servers, -1);
    }

    /**
     * Asks the nodes in order for the listing. Returns the first listing that a quorum has confirmed as current. If
     * there is none, returns the listing with the highest version.
     *
     * @throws IOException if no node provides a listing
     */
    public MemberListing list() throws IOException {
        MemberListing newest = null;
        ServerAddress source = servers.get(0);
        StringJoiner failures = new StringJoiner("; ");
        boolean reachedMember = false;
        for (ServerAddress server : servers) {
            PortReply reply = ask(server, null);
            MemberListing listing = listingOf(server, reply.line()).orElse(null);
            if (listing == null) {
                failures.add(describeFailure(server, reply));
                reachedMember |= reply.is(Code.NOT_ADMITTED, Code.INVALID);
            } else if (newest == null || listing.isConfirmed() || listing.version() > newest.version()) {
                newest = listing;
                source = server;
                if (listing.isConfirmed()) {
                    break;
                }
            }
        }
        if (newest == null) {
            throw new IOException(failures
                    + (reachedMember
                            ? ""
                            : "; --server must name the Redis port of a member, or its admin port as"
                                    + " http://HOST:PORT"));
        }
        Collections.rotate(servers, -servers.indexOf(source));
        return newest;
    }

    /** Returns the listing of each server that provides one. */
    public List<MemberListing> listEach() {
        return servers.stream()
                .flatMap(server -> listingOf(server, ask(server, null).line()).stream())
                .toList();
    }

    /** Returns empty for any other reply, and for a truncated one. */
    private static Optional<MemberListing> listingOf(ServerAddress server, String reply) {
        if (server.isHttp()) {
            return MemberListing.parse(reply.substring(1).lines().toList());
        }
        List<String> lines = reply.lines()
                .filter(line -> line.startsWith("+"))
                .map(line -> line.substring(1))
                .toList();
        return reply.startsWith("*" + lines.size() + "\n") ? MemberListing.parse(lines) : Optional.empty();
    }

    /**
     * Sends a request. A network failure results in a reply too.
     *
     * @param change the arguments of a change, or null for the listing
     */
    public PortReply ask(ServerAddress server, @Nullable String change) {
        try {
            if (server.isHttp()) {
                AdminClient client = new AdminClient(server, login, REPLY_TIMEOUT_MILLIS);
                var reply = change == null ? client.get(path()) : client.post(path(), change, secret);
                return PortReply.parse((reply.isSuccess() ? "+" : "-") + reply.text());
            }
            String request = command + " " + Objects.requireNonNullElse(change, "LIST");
            String reply = login.exchange(server.resolve(), request, REPLY_TIMEOUT_MILLIS);
            String line = PlainText.printableLines(reply).strip();
            return PortReply.parse(reply.endsWith("\r\n") ? line : "-no Redis reply");
        } catch (ServerLogin.NotAdmittedException e) {
            return new PortReply(Code.NOT_ADMITTED, "-not admitted: " + e.getMessage());
        } catch (UnknownHostException e) {
            return new PortReply(Code.NOT_CONNECTED, "-cannot connect: unknown host");
        } catch (ConnectException e) {
            return new PortReply(Code.NOT_CONNECTED, "-cannot connect: " + e.getMessage());
        } catch (IOException e) {
            return new PortReply(Code.OTHER, "-" + e.getMessage());
        }
    }

    public String describeFailure(ServerAddress server, PortReply reply) {
        if (reply.is(Code.UNKNOWN_COMMAND)) {
            return server + " runs a version without "
                    + switch (command) {
                        case "MEMBER" -> "membership changes: upgrade it first";
                        case "TRANSACTION" -> "transactions";
                        default -> "groups";
                    };
        }
        if (!reply.line().startsWith("-")) {
            return server + ": unexpected reply";
        }
        String text = reply.is(Code.INVALID) ? reply.text() : reply.line().substring(1);
        return server + ": " + text.lines().findFirst().orElse("");
    }

    private String path() {
        return "/" + command.toLowerCase(Locale.ROOT) + "s";
    }
}
