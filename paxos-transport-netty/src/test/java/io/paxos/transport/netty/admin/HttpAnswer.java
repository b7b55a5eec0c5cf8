// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.URI;

/** The status code and the body of an HTTP response from this machine. */
public record HttpAnswer(int code, String body) {
    /** Sends a request with the JDK's client. The code is 0 if the port is closed. */
    public static HttpAnswer get(int port, String path) {
        try {
            HttpURLConnection connection = (HttpURLConnection)
                    URI.create("http://127.0.0.1:" + port + path).toURL().openConnection();
            connection.setReadTimeout(30_000);
            int code = connection.getResponseCode();
            try (InputStream in = code < 400 ? connection.getInputStream() : connection.getErrorStream()) {
                return new HttpAnswer(code, new String(in.readAllBytes(), UTF_8));
            }
        } catch (ConnectException e) {
            return new HttpAnswer(0, e.toString());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns whether the response has this code, and contains the text. */
    public boolean is(int expectedCode, String text) {
        return code == expectedCode && body.contains(text);
    }
}
