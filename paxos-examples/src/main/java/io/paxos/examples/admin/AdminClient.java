// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.admin;

import static io.paxos.examples.cli.BadFlagException.checkFlag;
import static io.paxos.examples.cli.BadFlagException.readFlags;
import static io.paxos.internal.base.Checks.checkIo;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.paxos.examples.login.ServerLogin;
import io.paxos.examples.login.ServerLogin.NotAdmittedException;
import io.paxos.examples.login.ServerTrust;
import io.paxos.internal.base.PlainText;
import io.paxos.transport.netty.internal.connect.FailureText;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.util.List;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLException;

/**
 * Sends requests to the admin port of one node. It uses no proxy and follows no redirect, so that the secret reaches
 * only that node.
 *
 * @param login provides the CAs for {@code https}. An admin port has no users
 * @param timeoutMillis applies to connecting, and to each read
 */
public record AdminClient(ServerAddress server, ServerLogin login, int timeoutMillis) {

    private static final int REPLY_BYTES_MAX = 1 << 20;

    /** The reply to a {@code POST} can quote a failed command, with four characters for a byte. */
    private static final int POST_REPLY_BYTES_MAX = 1 << 28;

    /** A reply. Its text has no control characters except line feeds. */
    public record AdminReply(boolean isSuccess, String text) {
        /** Returns the text, or throws it without its code. */
        String requireSuccess() throws IOException {
            checkIo(isSuccess, text.replaceFirst("^([A-Z]++ )++", ""));
            return text;
        }
    }

    /** Reads the value of {@code --server}, which must be one admin port. */
    public static AdminClient of(String server, ServerLogin login, int timeoutMillis) {
        List<ServerAddress> addresses =
                server.isEmpty() ? List.of() : readFlags(() -> ServerAddress.parseList("--server", server));
        checkFlag(
                addresses.size() == 1 && addresses.get(0).isHttp(),
                "--server: name one admin port, as http://HOST:PORT");
        return new AdminClient(addresses.get(0), login, timeoutMillis);
    }

    /** Reads a path. */
    public AdminReply get(String path) throws IOException {
        HttpURLConnection connection = open(path);
        connect(connection);
        return replyOf(connection, REPLY_BYTES_MAX);
    }

    /** Requests a change. */
    public AdminReply post(String path, String body, String secret) throws IOException {
        HttpURLConnection connection = open(path);
        connection.setRequestMethod("POST");
        connection.setDoOutput(true);
        if (!secret.isEmpty()) {
            connection.setRequestProperty("Authorization", "Bearer " + secret);
        }
        connect(connection);
        try (OutputStream out = connection.getOutputStream()) {
            out.write(body.getBytes(UTF_8));
        }
        AdminReply reply;
        try {
            reply = replyOf(connection, POST_REPLY_BYTES_MAX);
        } catch (ConnectException repeated) { // The JDK repeats a request whose connection has ended without a reply.
            throw new IOException("the server has stopped after it received the request", repeated);
        }
        if (connection.getResponseCode() == HttpURLConnection.HTTP_INTERNAL_ERROR) {
            return new AdminReply(false, "UNKNOWN " + reply.text()); // The failure can have followed the change.
        }
        return secret.isEmpty() && connection.getResponseCode() == HttpURLConnection.HTTP_UNAUTHORIZED
                ? new AdminReply(false, "NOPERM a change needs the secret; use --secret-file or PAXOS_ADMIN_SECRET")
                : reply;
    }

    private HttpURLConnection open(String path) throws IOException {
        var connection = (HttpURLConnection) URI.create(server + path).toURL().openConnection(Proxy.NO_PROXY);
        connection.setInstanceFollowRedirects(false);
        connection.setConnectTimeout(timeoutMillis);
        connection.setReadTimeout(timeoutMillis);
        return connection;
    }

    /** Completes any TLS handshake, so that its failure is known to precede the request. */
    private void connect(HttpURLConnection connection) throws IOException {
        ServerTrust trust = login.trust();
        if (trust != null && connection instanceof HttpsURLConnection secured) {
            trust.applyTo(secured);
        } else if (trust != null && trust.isOfSecret()) {
            throw new NotAdmittedException("--trust needs TLS; write https://" + server.address());
        }
        try {
            connection.connect();
        } catch (SSLException failed) {
            throw new NotAdmittedException("the TLS handshake failed: " + FailureText.of(failed)
                    + (trust == null ? "; set --trust" : "; check " + trust.option())
                    + ", and check that the node runs with the cluster's secret");
        }
    }

    private static AdminReply replyOf(HttpURLConnection connection, int bytesMax) throws IOException {
        boolean isSuccess;
        try {
            isSuccess = connection.getResponseCode() / 100 == 2;
        } catch (ConnectException refused) {
            throw refused;
        } catch (SocketException closed) {
            throw new IOException("the connection was closed; check that this is an admin port", closed);
        }
        InputStream body = !"paxos-admin".equals(connection.getHeaderField("Server"))
                ? null
                : isSuccess ? connection.getInputStream() : connection.getErrorStream();
        if (body == null) {
            throw new IOException("this is no admin port, or one of an older release");
        }
        try (body) {
            byte[] bytes = readReply(body, bytesMax);
            checkIo(bytes.length == connection.getContentLength(), "the reply is incomplete");
            String text = new String(bytes, UTF_8);
            return new AdminReply(isSuccess, PlainText.printableLines(text).strip());
        }
    }

    private static byte[] readReply(InputStream body, int bytesMax) throws IOException {
        try {
            return body.readNBytes(bytesMax);
        } catch (SocketTimeoutException silent) {
            throw silent;
        } catch (IOException ended) {
            throw new IOException("the reply is incomplete", ended);
        }
    }
}
