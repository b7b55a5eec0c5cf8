// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.admin;

import io.paxos.examples.kv.resp.FixedErrors;
import io.paxos.examples.login.ServerLogin;
import io.paxos.transport.netty.admin.member.MemberListing;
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
    /** Begins the reply if the login has failed. The request has certainly not reached its server. */
    public static final String NOT_ADMITTED = "-not admitted: ";

    /** Begins the reply if no connection was made. */
    public static final String NOT_CONNECTED = "-cannot connect: ";

    /** Begins the reply to a request that is impossible. */
    public static final String INVALID = "-ERR INVALID ";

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
    public List<ServerAddress> servers() {
        return List.copyOf(servers);
    }

    /** Returns the server in use. */
    public ServerAddress current() {
        return servers.get(0);
    }

    /** Uses the next server from now on. */
    public void rotate() {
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
            String reply = ask(server, null);
            MemberListing listing = listingOf(server, reply).orElse(null);
            if (listing == null) {
                failures.add(describeFailure(server, reply));
                reachedMember |= reply.startsWith(NOT_ADMITTED) || reply.startsWith(INVALID);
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

    /** Returns empty for any other reply, and for a truncated one. */
    public static Optional<MemberListing> listingOf(ServerAddress server, String reply) {
        if (server.isHttp()) {
            return MemberListing.parse(reply.substring(1).lines().toList());
        }
        List<String> lines = reply.lines()
                .filter(line -> line.startsWith("+"))
                .map(line -> line.substring(1))
                .toList();
        return reply.startsWith("*" + lines.size() + "\r\n") ? MemberListing.parse(lines) : Optional.empty();
    }

    /**
     * Returns the reply in the form of the Redis protocol, without its line end. A network failure results in an error.
     *
     * @param change the arguments of a change, or null for the listing
     */
    public String ask(ServerAddress server, @Nullable String change) {
        try {
            if (server.isHttp()) {
                AdminClient client = new AdminClient(server, REPLY_TIMEOUT_MILLIS);
                var reply = change == null ? client.get(path()) : client.post(path(), change, secret);
                return (reply.isSuccess() ? "+" : "-") + reply.text();
            }
            String request = command + " " + Objects.requireNonNullElse(change, "LIST");
            String reply = login.exchange(server.resolve(), request, REPLY_TIMEOUT_MILLIS);
            return reply.endsWith("\r\n")
                    ? reply.replaceAll("[\\p{Cc}&&[^\r\n]]", "?").strip()
                    : "-no Redis reply";
        } catch (ServerLogin.NotAdmittedException e) {
            return NOT_ADMITTED + e.getMessage();
        } catch (UnknownHostException e) {
            return NOT_CONNECTED + "unknown host";
        } catch (ConnectException e) {
            return NOT_CONNECTED + e.getMessage();
        } catch (IOException e) {
            return "-" + e.getMessage();
        }
    }

    public String describeFailure(ServerAddress server, String reply) {
        if (FixedErrors.matches(reply, FixedErrors.UNKNOWN_COMMAND)) {
            return server + " runs a version without "
                    + (command.equals("MEMBER") ? "membership changes: upgrade it first" : "groups");
        }
        return server + ": "
                + (reply.startsWith("-")
                        ? reply.substring(reply.startsWith(INVALID) ? INVALID.length() : 1)
                                .lines()
                                .findFirst()
                                .orElse("")
                        : "unexpected reply");
    }

    private String path() {
        return "/" + command.toLowerCase(Locale.ROOT) + "s";
    }
}
