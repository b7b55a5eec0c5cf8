// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.examples.kv.store.KvCommand;
import io.paxos.examples.kv.store.KvCommand.Operation;
import io.paxos.examples.kv.store.KvStateMachine;
import org.junit.jupiter.api.Test;

/** Tests which reads of a local reader may pass the commands for other keys. */
class KeysOfReadsTest {

    private static final byte[] KEY = "key".getBytes(UTF_8);
    private static final byte[] OTHER = "other".getBytes(UTF_8);

    private final KvStateMachine machine = new KvStateMachine();

    private boolean passes(Operation operation, byte[]... arguments) {
        return machine.dependsOnlyOnKeys(KvCommand.of(operation, arguments).encode());
    }

    @Test
    void aKeyThatCanExpireDependsOnEveryCommand() {
        machine.keyspace().put(KEY, KEY);
        assertTrue(passes(Operation.MGET, OTHER, KEY));

        machine.keyspace().setDeadline(KEY, 1_000);
        assertFalse(passes(Operation.MGET, OTHER, KEY));
        assertTrue(passes(Operation.GET, OTHER));
    }

    @Test
    void aListingOrAMalformedQueryDependsOnEveryCommand() {
        assertFalse(passes(Operation.DBSIZE));
        assertFalse(passes(Operation.KEYS, KEY));
        assertFalse(machine.dependsOnlyOnKeys(KEY));
    }
}
