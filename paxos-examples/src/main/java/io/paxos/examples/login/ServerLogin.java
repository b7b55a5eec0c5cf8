// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.login;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.paxos.examples.kv.resp.FixedErrors;
import io.paxos.internal.session.SessionUser;
import io.paxos.transport.netty.client.PaxosClientBuilder;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import org.jspecify.annotations.Nullable;

/** The login and the TLS with which a command reaches the ports of a server. Immutable. */
public final class ServerLogin {

    /** No login, and plain TCP. */
    public static final ServerLogin NONE = anonymous(null);

    private static final int LINE_BYTES_MAX = 200;
    private static final int REPLY_BYTES_MAX = 1 << 20;
    private static final String OK = "+OK\r\n";

    /** The server has refused the connection before it received the command. Another attempt would fail too. */
    public static final class NotAdmittedException extends IOException {
        private static final long serialVersionUID = 1;

        public NotAdmittedException(String message) {
            super(message);
        }
    }

    private final String user;
    private final String password;
    private final @Nullable ServerTrust tls;

    /** @param password empty to send no login */
    ServerLogin(String user, String password, @Nullable ServerTrust tls) {
        this.user = user;
        this.password = password;
        this.tls = tls;
    }

    static ServerLogin anonymous(@Nullable ServerTrust tls) {
        return new ServerLogin(SessionUser.DEFAULT_NAME, "", tls);
    }

    /** Returns null if no option names a CA. */
    public @Nullable ServerTrust trust() {
        return tls;
    }

    /** Configures a client of the client port. */
    public PaxosClientBuilder applyTo(PaxosClientBuilder builder) {
        if (tls != null) {
            tls.applyTo(builder);
        }
        return password.isEmpty() ? builder : builder.login(user, password);
    }

    /** Returns the reply to an inline command. The timeout applies to connecting and to each read. */
    public String exchange(InetSocketAddress server, String command, int timeoutMillis) throws IOException {
        // The server answers, then closes. Not every version of TLS can close only the output.
        try (Socket socket = send(server, tls == null ? command : command + "\r\nQUIT", timeoutMillis)) {
            if (tls == null) {
                socket.shutdownOutput();
            }
            String reply = new String(socket.getInputStream().readNBytes(REPLY_BYTES_MAX), UTF_8);
            requireAdmitted(reply);
            return tls != null && reply.endsWith("\r\n" + OK)
                    ? reply.substring(0, reply.length() - OK.length())
                    : reply;
        }
    }

    /** Logs in, and sends an inline command. The caller reads the reply from the returned socket, and closes it. */
    public Socket send(InetSocketAddress server, String command, int timeoutMillis) throws IOException {
        Socket plain = new Socket();
        try {
            plain.connect(server, timeoutMillis);
            plain.setSoTimeout(timeoutMillis);
            Socket socket = tls == null ? plain : tls.handshake(plain, server);
            if (!password.isEmpty()) {
                logIn(socket);
            }
            socket.getOutputStream().write((command + "\r\n").getBytes(UTF_8));
            return socket;
        } catch (IOException | RuntimeException failed) {
            plain.close();
            throw failed;
        }
    }

    private void logIn(Socket socket) throws IOException {
        String request = "*3\r\n" + bulk("AUTH") + bulk(user) + bulk(password);
        socket.getOutputStream().write(request.getBytes(UTF_8));
        checkLoginReply(readLine(socket.getInputStream()));
    }

    /** Reads the first line of a reply, without its line break. A long line is cut. */
    public static String readLine(InputStream in) throws IOException {
        StringBuilder line = new StringBuilder();
        for (int c = in.read(); c >= 0 && c != '\n' && line.length() < LINE_BYTES_MAX; c = in.read()) {
            line.append((char) c);
        }
        return line.toString().strip();
    }

    /** Never repeats the reply, because another kind of server may echo the request. */
    private static void checkLoginReply(String reply) throws IOException {
        requireAdmitted(reply);
        if (reply.startsWith("-WRONGPASS")) {
            throw new NotAdmittedException("no such user, or wrong password");
        }
        if (FixedErrors.matches(reply, FixedErrors.NO_PASSWORDS)) {
            throw new NotAdmittedException("the server has no users; omit --user and the password");
        }
        if (!reply.equals(OK.strip())) {
            throw new IOException(
                    FixedErrors.matches(reply, FixedErrors.TOO_MANY_CLIENTS)
                            ? "the server has too many clients"
                            : "unexpected reply to the login; check that this is the Redis port (--port)");
        }
    }

    /** Throws if the reply is the error of a server that needs a login or TLS. */
    public static void requireAdmitted(String reply) throws NotAdmittedException {
        if (reply.startsWith("-NOAUTH")) {
            throw new NotAdmittedException("the server needs a login; set --user and --password-file");
        }
        if (FixedErrors.matches(reply, FixedErrors.NEEDS_TLS)) {
            throw new NotAdmittedException(
                    "the server requires TLS; set --trust, or --tls-ca for a certificate of its own");
        }
    }

    /** Adds the options for a login to a client's message, because the library cannot name them. */
    public static String withOptionNames(String message) {
        return message.replace("this node needs a login", "this node needs a login; set --user and --password-file");
    }

    private static String bulk(String word) {
        return "$" + word.getBytes(UTF_8).length + "\r\n" + word + "\r\n";
    }
}
