// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.manual;

import io.paxos.message.Frame;
import io.paxos.message.FrameCodec;
import io.paxos.message.MalformedFrameException;
import io.paxos.model.NodeId;
import io.paxos.transport.Introduction;
import io.paxos.transport.Transport;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/** A custom transport on a message bus. The bus must admit only the members of one cluster. */
final class BusTransport implements Transport {
    interface Bus {
        void subscribe(NodeId self, Consumer<byte[]> listener);

        void offer(NodeId to, byte[] message); // Drops it rather than block or throw.

        void close();
    }

    private final Bus bus;

    BusTransport(Bus bus) {
        this.bus = bus;
    }

    @Override
    public void start(Introduction self, Receiver receiver) {
        bus.subscribe(self.self().node(), bytes -> {
            try {
                receiver.receive(FrameCodec.decode(ByteBuffer.wrap(bytes)));
            } catch (MalformedFrameException dropped) {
                // The protocol repeats lost messages.
            }
        });
    }

    @Override
    public void send(NodeId to, Frame frame) {
        byte[] bytes = new byte[FrameCodec.encodedLength(frame)];
        FrameCodec.encode(frame, ByteBuffer.wrap(bytes));
        bus.offer(to, bytes);
    }

    @Override
    public void flush() {}

    @Override
    public boolean isReachable(NodeId node) {
        return true;
    } // Only a hint.

    @Override
    public int frameVersion(NodeId peer) {
        return FrameCodec.VERSION_MAX;
    }

    @Override
    public void close() {
        bus.close();
    }
}
