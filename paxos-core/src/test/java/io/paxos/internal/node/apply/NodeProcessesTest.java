// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.internal.model.Command;
import io.paxos.model.SessionId;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

class NodeProcessesTest {

    private static final SessionId SESSION = new SessionId(3, 0x33);

    @Test
    void onlyTheOpeningOfAnotherProcessMakesABootAmbiguous() {
        NodeProcesses processes = new NodeProcesses();
        processes.onOpening(opening(2, NodeProcesses.openingPayloadOf(7)));
        processes.onOpening(opening(2, NodeProcesses.openingPayloadOf(7)));
        processes.onOpening(opening(1, NodeProcesses.openingPayloadOf(6)));
        assertEquals(7, processes.processOf(SESSION, 2));
        assertEquals(NodeProcesses.UNKNOWN, processes.processOf(SESSION, 3));
        processes.onOpening(opening(2, NodeProcesses.openingPayloadOf(8)));
        assertEquals(NodeProcesses.NO_MATCH, processes.processOf(SESSION, 2));
        processes.onOpening(opening(3, new byte[0]));
        assertEquals(NodeProcesses.NO_MATCH, processes.processOf(SESSION, 3));
    }

    @Test
    void theSnapshotSectionHasFixedBytesAndIsOptional() throws IOException {
        String sample =
                "01" + "00000001" + "0000000000000003" + "0000000000000033" + "0000000000000002" + "1122334455667788";
        NodeProcesses processes = new NodeProcesses();
        processes.onOpening(opening(2, HexFormat.of().parseHex("1122334455667788")));
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        processes.writeTo(new DataOutputStream(bytes));
        assertEquals(sample, HexFormat.of().formatHex(bytes.toByteArray()));
        assertEquals(0x1122334455667788L, read(sample).processOf(SESSION, 2));
        assertEquals(NodeProcesses.UNKNOWN, read("").processOf(SESSION, 2));
    }

    private static NodeProcesses read(String hex) throws IOException {
        return NodeProcesses.readFrom(
                new DataInputStream(new ByteArrayInputStream(HexFormat.of().parseHex(hex))));
    }

    private static Command opening(long boot, byte[] payload) {
        return new Command(Command.Kind.SESSION_OPEN, SESSION, boot, 1, 0, payload);
    }
}
