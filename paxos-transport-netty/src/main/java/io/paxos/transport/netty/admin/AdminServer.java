// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.admin;

import io.paxos.PaxosNode;
import io.paxos.PaxosServer;
import io.paxos.internal.base.log.Loggers;
import io.paxos.transport.netty.internal.connect.Address;
import io.paxos.transport.netty.internal.connect.NettyVersion;
import io.paxos.transport.netty.internal.tls.TlsCredentials;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The HTTP port through which operators and their tools reach a node or a host. Thread-safe.
 * <pre>{@code
 * AdminServer admin = AdminServer.on("127.0.0.1", 8001).server(node).start();
 * }</pre>
 *
 * <p>Any client may read the probes {@code /live} and {@code /ready}, {@code /metrics} and the status page {@code /}.
 * Changes of the members or the leader need a {@linkplain AdminServerBuilder#secret secret}. The commands
 * {@code status}, {@code member}, {@code host}, {@code group}, {@code transfer} and {@code backup} of {@code paxos-kv}
 * accept the address {@code http://host:port}. {@code docs/one-log/monitoring.md} lists the paths for {@code GET}.
 *
 * <p>The port speaks plain HTTP. It also offers {@linkplain AdminServerBuilder#tls TLS} if it has a certificate, or if
 * its node has a cluster secret. On loopback, it refuses a {@code Host} other than {@code localhost}, an IP address or
 * its configured host.
 *
 * <p>A change is a {@code POST} with the header {@code Authorization: Bearer SECRET}. The status is 200 or 202 for
 * success, and 400 or 409 for a refusal. After 503, the change was not sent. After 504, it may still take effect.
 * <table>
 *   <caption>Requests for changes</caption>
 *   <tr><th>Path</th><th>Body</th></tr>
 *   <tr><td>{@code /members}, {@code /hosts}, {@code /groups}</td><td>The arguments of {@code MEMBER}, {@code HOST} or
 *       {@code GROUP}; see {@code docs/server/examples.md#administration}.</td></tr>
 *   <tr><td>{@code /transactions}</td><td>The arguments of {@code TRANSACTION}.</td></tr>
 *   <tr><td>{@code /leader}</td><td>The id of the next leader, or nothing. Send it to the current leader.</td></tr>
 *   <tr><td>{@code /release}</td><td>The release to {@linkplain io.paxos.PaxosServer#confirmRelease confirm}.</td></tr>
 *   <tr><td>{@code /failed-command}</td><td>Nothing, or {@code GROUP 7}. It only shows the command, but that is the
 *       application's data.</td></tr>
 *   <tr><td>{@code /skip}</td><td>The position and the checksum of the {@linkplain PaxosNode#skipCommand command to
 *       skip}, then {@code GROUP 7} on a host, and optionally {@code FORCE}.</td></tr>
 *   <tr><td>{@code /snapshot}</td><td>Nothing.</td></tr>
 * </table>
 *
 * <p>A node with a large state takes long to start. Open the server first, so that {@code /live} answers meanwhile, and
 * {@link #attach} the node afterwards. Close the server after the node.
 */
public final class AdminServer implements AutoCloseable {

    private static final Logger LOG = Loggers.of(AdminServer.class);

    private final HttpListener listener;
    private final AdminRoutes routes;
    private final AdminTls tls;
    private final InetSocketAddress localAddress;

    /** Returns a builder for a server at this address. Port 0 selects a free port. */
    public static AdminServerBuilder on(String host, int port) {
        NettyVersion.requireWithHttp();
        return new AdminServerBuilder(Address.checked("admin", host, port, 0));
    }

    AdminServer(
            Address address, AdminSettings settings, @Nullable TlsCredentials credentials, @Nullable PaxosServer server)
            throws IOException {
        InetSocketAddress resolved = address.resolveForBind();
        listener = new HttpListener();
        routes = new AdminRoutes(settings);
        tls = new AdminTls(address, credentials);
        Predicate<String> hosts =
                resolved.getAddress().isLoopbackAddress() ? new LocalNames(address.host())::contains : any -> true;
        try {
            if (server != null) {
                attach(server);
            }
            localAddress = listener.bind(resolved, tls, hosts, routes);
            LOG.info("the status page is at http://{}/", new Address(address.host(), localAddress.getPort()));
        } catch (IOException failed) {
            close();
            throw new IOException("cannot bind the admin port " + address + ": " + failed.getMessage(), failed);
        } catch (RuntimeException refused) {
            close();
            throw refused;
        }
    }

    /** Serves this node or host from now on. It replaces any earlier one, as after a restart within the process. */
    public void attach(PaxosServer server) {
        tls.attach(routes.attach(Objects.requireNonNull(server, "server")).node());
    }

    /**
     * Returns why {@code /restartable} fails. A rolling restart may continue if the list is empty on all servers. Runs
     * the checks of {@link AdminServerBuilder#readiness} on the calling thread, and waits for the answers of the other
     * voters, five seconds at most.
     */
    public List<String> restartObstacles() {
        return routes.restartObstacles();
    }

    /** Returns the address on which the server listens. */
    public InetSocketAddress localAddress() {
        return localAddress;
    }

    /** Closes the port. The node continues. Further calls have no effect. */
    @Override
    public void close() {
        listener.close();
        tls.close();
        routes.close();
    }
}
