// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.paxos.internal.base.admission.AgreedReleaseException;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Batch;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.Proposal;
import io.paxos.model.Entry;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.SessionId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The agreed release in the log and in the tables. */
class ReleaseInTablesTest {
    private static final MemberId SELF = new MemberId(new NodeId(1), new Incarnation(11));
    private static final SessionId OWN = SessionId.ofNode(SELF);

    /** The section of release 3. These bytes never change. */
    private static final String SECTION = "fffffff600000003";

    private final List<Integer> seen = new ArrayList<>();

    private LogApplier replicaOf(int release) {
        Application application = new Application() {
            @Override
            public byte[] apply(Entry entry) {
                seen.add(entry.agreedRelease());
                return new byte[0];
            }

            @Override
            public int release() {
                return release;
            }
        };
        return Appliers.of(application, OWN, 1);
    }

    /** Applies one slot. An empty text is an ordinary command, and any other is the payload of a rise. */
    private static LogApplier apply(LogApplier log, String... payloads) {
        List<Command> commands = new ArrayList<>();
        commands.add(new Command(Command.Kind.SESSION_OPEN, OWN, 1, 1, 0, new byte[0]));
        for (String payload : payloads) {
            Command.Kind kind = Command.Kind.ofCode((byte) (payload.isEmpty() ? 1 : 13));
            commands.add(new Command(
                    kind, OWN, 1, commands.size() + 1, 0, HexFormat.of().parseHex(payload)));
        }
        log.apply(List.of(new Proposal(1, new Ballot(1, SELF), new Batch(0, 0, 0, commands).encode())));
        return log;
    }

    @Test
    void theReleaseChangesAtItsPositionAndNeverFalls() {
        apply(replicaOf(3), "", "00000003", "", "00000002", "");

        assertEquals(List.of(1, 3, 3), seen);
    }

    @Test
    void anOlderReplicaStopsAtTheRise() {
        assertThrows(AgreedReleaseException.class, () -> apply(replicaOf(2), "", "00000003", ""));

        assertEquals(List.of(1), seen);
    }

    @Test
    void theTablesCarryTheReleaseAndAnOlderReplicaRefusesThem() throws IOException {
        byte[] tables = apply(replicaOf(3), "00000003").snapshots().encodeTables();
        LogApplier restored = replicaOf(4);

        restored.snapshots().beginOldCluster(tables, 0);

        assertEquals(SECTION, HexFormat.of().formatHex(tables, 0, 8));
        assertEquals(3, restored.state().agreedRelease());
        assertThrows(
                AgreedReleaseException.class, () -> replicaOf(2).snapshots().beginOldCluster(tables, 0));
    }

    @Test
    void theChildOfASplitInheritsTheRelease() throws IOException {
        LogApplier child = replicaOf(3);

        child.snapshots()
                .beginOldCluster(
                        apply(replicaOf(3), "00000003").state().tables().encodeForNewLog(new byte[0]), 0);

        assertEquals(3, child.state().agreedRelease());
    }
}
