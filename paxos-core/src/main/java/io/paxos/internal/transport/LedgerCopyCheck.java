// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.transport;

import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.internal.message.MessageFrame;
import io.paxos.message.Frame;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.transport.CopyCheck;
import io.paxos.transport.CopyRefusal;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Presents an {@link AgeLedger} to a transport that treats ages as bytes. */
public final class LedgerCopyCheck implements CopyCheck {
    private final AgeLedger ledger;

    public LedgerCopyCheck(AgeLedger ledger) {
        this.ledger = ledger;
    }

    @Override
    public void onSending(Frame frame) {
        ledger.onSending(((MessageFrame) frame).message());
    }

    @Override
    public byte[] age() {
        return encode(ledger.age());
    }

    @Override
    public void setOnNewAge(Runnable action) {
        ledger.setOnRaised(action);
    }

    @Override
    public void onAge(MemberId peer, byte[] age) {
        DirectoryAge announced = decode(age);
        if (announced != null) {
            ledger.onAnnounced(peer, announced);
        }
    }

    @Override
    public byte[] lastSeenOf(MemberId peer) {
        return encode(ledger.lastSeenOf(peer));
    }

    @Override
    public Optional<CopyRefusal> refusalOf(NodeId peer, byte[] seen) {
        return Optional.ofNullable(ledger.refusalOf(peer, decode(seen)));
    }

    private static byte[] encode(@Nullable DirectoryAge age) {
        if (age == null) {
            return new byte[0];
        }
        ByteBuffer out = ByteBuffer.allocate(DirectoryAge.BYTES);
        age.writeTo(out);
        return out.array();
    }

    private static @Nullable DirectoryAge decode(byte[] age) {
        checkArgument(
                age.length == 0 || age.length == DirectoryAge.BYTES,
                "age: " + age.length + " bytes are no age; pass the bytes of the peer's CopyCheck unchanged");
        return age.length == 0 ? null : DirectoryAge.readFrom(ByteBuffer.wrap(age));
    }
}
