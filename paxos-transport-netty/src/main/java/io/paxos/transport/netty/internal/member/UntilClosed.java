// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.member;

import io.paxos.message.Frame;
import io.paxos.transport.CopyRefusal;
import io.paxos.transport.Introduction;
import io.paxos.transport.Transport;
import java.util.List;
import java.util.function.BooleanSupplier;

/** Forwards calls to the receiver until the transport closes. */
public record UntilClosed(Transport.Receiver receiver, BooleanSupplier closed) implements Transport.Receiver {

    @Override
    public void receive(Frame frame) {
        if (!closed.getAsBoolean()) {
            receiver.receive(frame);
        }
    }

    @Override
    public void receive(List<Frame> frames) {
        if (!closed.getAsBoolean()) {
            receiver.receive(frames);
        }
    }

    @Override
    public void refusedAsCopy(CopyRefusal refusal) {
        if (!closed.getAsBoolean()) {
            receiver.refusedAsCopy(refusal);
        }
    }

    @Override
    public void peerEnded(Introduction process) {
        if (!closed.getAsBoolean()) {
            receiver.peerEnded(process);
        }
    }
}
