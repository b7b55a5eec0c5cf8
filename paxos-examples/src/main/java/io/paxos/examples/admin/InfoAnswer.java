// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.admin;

import static io.paxos.internal.base.Checks.checkIo;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.paxos.examples.login.ServerLogin;
import io.paxos.transport.netty.internal.connect.Address;
import io.paxos.transport.netty.internal.report.InfoFields;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.util.Map;

/**
 * The fields of one server, from the Redis command {@code INFO} or from its admin port.
 *
 * @param info the reply, which has no fields if the request failed
 * @param failure why the request failed, or an empty string if it succeeded
 */
record InfoAnswer(ServerAddress address, InfoFields info, String failure) {
    private static final String WRONG_PORT_MESSAGE =
            "this is not the Redis port (--port) of a paxos-kv server; write an admin port as http://HOST:PORT";

    /** Asks a server. The timeout applies to connecting, and to each read. */
    static InfoAnswer fetch(ServerAddress address, ServerLogin login, int timeoutMillis) {
        try {
            InfoFields info = address.isHttp()
                    ? askAdminPort(address, login, timeoutMillis)
                    : askRedisPort(address, login, timeoutMillis);
            return info.has("limited_right")
                    ? denied(address, "the right " + info.text("limited_right") + " does not cover all groups")
                    : new InfoAnswer(address, info, "");
        } catch (ServerLogin.NotAdmittedException e) {
            return denied(address, String.valueOf(e.getMessage()));
        } catch (UnknownHostException e) {
            return failed(address, "unknown host");
        } catch (IOException e) {
            return failed(address, String.valueOf(e.getMessage()));
        }
    }

    private static InfoAnswer denied(ServerAddress address, String cause) {
        return new InfoAnswer(address, new InfoFields(Map.of()), "no access to " + address + ": " + cause);
    }

    static InfoAnswer failed(ServerAddress address, String cause) {
        return new InfoAnswer(address, new InfoFields(Map.of()), "no answer from " + address + ": " + cause);
    }

    boolean isAnswered() {
        return failure.isEmpty();
    }

    private static InfoFields askAdminPort(ServerAddress address, ServerLogin login, int timeoutMillis)
            throws IOException {
        AdminClient.AdminReply reply = new AdminClient(address, login, timeoutMillis).get("/info");
        checkIo(reply.isSuccess(), reply.text());
        return InfoFields.parse(reply.text());
    }

    private static InfoFields askRedisPort(ServerAddress address, ServerLogin login, int timeoutMillis)
            throws IOException {
        try (Socket socket = sendInfo(address.address(), login, timeoutMillis)) {
            InfoFields info = InfoFields.parse(readReply(new BufferedInputStream(socket.getInputStream())));
            checkIo(info.has("paxos_kv_version"), WRONG_PORT_MESSAGE);
            return info;
        }
    }

    /** Tries each address of the host, because the server may listen on only one of them. */
    private static Socket sendInfo(Address address, ServerLogin login, int timeoutMillis) throws IOException {
        IOException failure = new UnknownHostException(address.host());
        for (InetAddress host : InetAddress.getAllByName(address.host())) {
            try {
                // A Redis port ignores the extra empty line. If the user named an HTTP port by mistake, that line makes
                // the port answer at once.
                return login.send(new InetSocketAddress(host, address.port()), "INFO\r\n", timeoutMillis);
            } catch (ServerLogin.NotAdmittedException refused) {
                throw refused;
            } catch (IOException e) {
                failure = e;
            }
        }
        throw failure;
    }

    private static String readReply(InputStream in) throws IOException {
        String header = ServerLogin.readLine(in);
        ServerLogin.requireAdmitted(header);
        if (header.isEmpty()) {
            throw new EOFException("the connection was closed; check that this is the Redis port (--port)");
        }
        if (!header.matches("\\$\\d{1,6}")) {
            throw new IOException(header.startsWith("-") ? header.substring(1) : WRONG_PORT_MESSAGE);
        }
        int length = Integer.parseInt(header.substring(1));
        byte[] body = in.readNBytes(length);
        if (body.length < length) {
            throw new EOFException("the reply is incomplete");
        }
        return new String(body, UTF_8);
    }
}
