// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs {@code member}, {@code host} and {@code group} against a scripted server, which repeats its last reply. */
class ChangeRetriesTest {
    private volatile String listing = "*2\r\n+version=1 confirmed=yes\r\n+node=n1 role=voter";

    private final List<String> changes = new CopyOnWriteArrayList<>();

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    member promote n2 | -UNKNOWN NO_QUORUM x (repeat with BASE 1) | 3 | 0 | 3 | not done: x (--force
                    member promote n2 | -UNKNOWN NODE_REMOVED x (repeat with BASE 1) | 1 | 0 | 3 | not done: x
                    member promote n2 | -ERR unknown command;-ERR STALE_VERSION x | 2 | 0 | 1 | refused: x
                    member promote n2 | -TRYAGAIN x;-CLOSING y | 2 | 0 | 3 | CLOSING y
                    member promote n2 | -NOPERM x | 1 | 0 | 1 | not sent
                    host drain n2 | -TRYAGAIN x | 5 | 0 | 1 | not sent
                    host drain n2 | -LOADING x;-ERR unknown command | 2 | 0 | 1 | without groups
                    host drain n2 | -PENDING x;-BLOCKED y | 6 | 5 | 3 | not done: y
                    host drain n2 | -UNKNOWN x;-PENDING y;-ERR FAILED z | 3 | 1 | 1 | failed: z
                    group restore 1 --from x | -UNHEARD x | 1 | 0 | 3 | UNHEARD x
                    group restore 1 --from x | -PENDING x;-UNKNOWN y | 2 | 1 | 3 | UNKNOWN y
                    """)
    void theCodesOfTheRepliesDecide(
            String command, String replies, int requests, long checks, int exitCode, String text) throws IOException {
        try (ServerSocket server = new ServerSocket(0, 0, InetAddress.getLoopbackAddress())) {
            new Thread(() -> serve(server, replies.split(";", -1))).start();
            CommandRun.of((command + " --server 127.0.0.1:" + server.getLocalPort()).split(" ", -1))
                    .assertFailed(exitCode, text);
        }
        assertEquals(requests, changes.size());
        assertEquals(
                checks,
                changes.stream().filter(each -> each.contains(" CHECK ")).count());
    }

    @Test
    void aRestoreWaitsForAHostThatIsStarting() throws IOException {
        listing = "-TRYAGAIN x";
        theCodesOfTheRepliesDecide(
                "group restore 1 --from x", "-TRYAGAIN x;".repeat(6) + "-ERR FAILED z", 7, 0, 1, "failed: z");
    }

    private void serve(ServerSocket server, String[] replies) {
        while (true) {
            try (Socket client = server.accept()) {
                String request = new String(client.getInputStream().readAllBytes(), UTF_8).strip();
                String reply = listing;
                if (!request.endsWith(" LIST")) {
                    reply = replies[Math.min(changes.size(), replies.length - 1)];
                    changes.add(request);
                }
                client.getOutputStream().write((reply + "\r\n").getBytes(UTF_8));
            } catch (IOException closed) {
                return;
            }
        }
    }
}
