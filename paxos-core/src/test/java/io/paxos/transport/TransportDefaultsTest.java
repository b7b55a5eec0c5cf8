// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.paxos.internal.transport.TransportExtensions;
import io.paxos.message.Frame;
import io.paxos.model.NodeId;
import org.junit.jupiter.api.Test;

class TransportDefaultsTest {
    private final Transport plain = new Transport() {
        @Override
        public void start(Introduction self, Receiver receiver) {}

        @Override
        public void send(NodeId to, Frame frame) {}

        @Override
        public void flush() {}

        @Override
        public boolean isReachable(NodeId node) {
            return true;
        }

        @Override
        public void close() {}
    };

    @Test
    void aTransportThatReportsNoVersionNeverEndsTheRollback() {
        assertEquals(7, plain.frameVersion(new NodeId(2)));
    }

    @Test
    void aTransportOfAnApplicationHasNoExtensions() {
        assertSame(TransportExtensions.NONE, TransportExtensions.of(plain));
    }
}
