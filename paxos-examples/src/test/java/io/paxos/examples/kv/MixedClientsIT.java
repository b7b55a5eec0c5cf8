// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.transport.netty.Ports;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Lets a client of the last release call this build, and a client of this build call that release. */
@Tag("upgrade")
@Timeout(300)
class MixedClientsIT {
    private static final List<String> CALLS_OF_ONE_LOG = List.of(
            "result 5",
            "events [booked a 5]",
            "watched 5",
            "result 7",
            "watched 7",
            "refused, may have been applied false",
            "refused, may have been applied false",
            "a has 7");

    enum ReleasedSide {
        CLIENT,
        SERVER
    }

    @TempDir
    Path home;

    @ParameterizedTest
    @EnumSource(ReleasedSide.class)
    void aClientUsesOneLog(ReleasedSide released) throws Exception {
        assertEquals(CALLS_OF_ONE_LOG, run(released, "startNode", "callNode"));
    }

    @ParameterizedTest
    @EnumSource(ReleasedSide.class)
    void aClientUsesGroups(ReleasedSide released) throws Exception {
        List<String> expected = new ArrayList<>(CALLS_OF_ONE_LOG);
        expected.addAll(List.of("committed true, b has 4", "committed false, b has 4"));

        assertEquals(expected, run(released, "startHost", "callHost"));
    }

    /** Takes the names of two methods of {@link RemoteAccounts}. */
    @SuppressWarnings("try") // The server only has to run.
    private Object run(ReleasedSide released, String server, String client) throws Exception {
        Class<?> old = ReleasedServer.link(RemoteAccounts.class);
        Method start = (released == ReleasedSide.SERVER ? old : RemoteAccounts.class)
                .getDeclaredMethod(server, Path.class, int.class);
        Method call =
                (released == ReleasedSide.CLIENT ? old : RemoteAccounts.class).getDeclaredMethod(client, int.class);
        start.setAccessible(true);
        call.setAccessible(true);
        int port = Ports.free();
        try (var running = (AutoCloseable) start.invoke(null, home, port)) {
            return call.invoke(null, port);
        }
    }
}
