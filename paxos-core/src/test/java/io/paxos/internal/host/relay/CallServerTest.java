// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.relay;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.model.Position;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class CallServerTest {
    private static final byte[] READ = ReplicaCall.read(Position.FIRST, 0).request();

    @Test
    void aReplicaWhoseStateMachineHangsLeavesAReadToOthers() {
        assertEquals(List.of("read"), serve(READ, 999));
        assertEquals(List.of("unavailable: its state machine hangs"), serve(READ, 1_000));
    }

    @Test
    void aRequestWithSurplusBytesDoesNotReachTheReplica() {
        assertEquals(
                List.of("unavailable: it cannot read the request"),
                serve(Arrays.copyOf(READ, READ.length + 1), 0).stream()
                        .map(step -> step.replaceFirst("(request):.*", "$1"))
                        .toList());
    }

    /** Returns the calls that the replica has begun, and the replies. */
    private static List<String> serve(byte[] request, long stalledMillis) {
        List<String> steps = new ArrayList<>();
        InvocationHandler calls = (proxy, method, arguments) -> {
            if (method.getName().equals("applyStalledMillis")) {
                return stalledMillis;
            }
            steps.add(method.getName());
            return (Runnable) () -> {};
        };
        var replica = (CallServer.Port) Proxy.newProxyInstance(
                CallServer.class.getClassLoader(), new Class<?>[] {CallServer.Port.class}, calls);
        CallServer.serve(replica, request, 1_000, new RelayTarget.Reply() {
            @Override
            public void answer(byte[] answer) {
                steps.add("answer");
            }

            @Override
            public void unavailable(String reason) {
                steps.add("unavailable: " + reason);
            }
        });
        return steps;
    }
}
