// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.agent;

import io.paxos.internal.base.AllowedRange;
import io.paxos.internal.host.placement.Placement;
import io.paxos.internal.host.placement.PlacementCodec;
import io.paxos.internal.model.CorruptValueException;
import io.paxos.internal.node.apply.CapturedState;
import io.paxos.model.Entry;
import java.io.DataInput;
import java.io.IOException;

/**
 * The state machine of group 0. Any thread may read the {@link #placement}. This package cannot use the API, so a
 * subclass declares it as a {@code StateMachine}.
 */
public class PlacementMachine {
    /** The largest placement has a few megabytes, or about 200 MB if each replica reports all the holds it can. */
    private static final int SNAPSHOT_BYTES_MAX = 256 << 20;

    private final Runnable onChange;
    private volatile Placement placement = Placement.EMPTY;
    private volatile long lastSlot;

    public PlacementMachine(Runnable onChange) {
        this.onChange = onChange;
    }

    public Placement placement() {
        return placement;
    }

    /** Returns the slot of the last command that this object has applied, or 0. It is set before the placement. */
    public long lastSlot() {
        return lastSlot;
    }

    /** Returns whether the command with this result has changed the placement. */
    public static boolean isAccepted(byte[] result) {
        return result[0] == 1;
    }

    public void validate(byte[] command) {
        var _ = PlacementCodec.decodeCommand(command);
    }

    public byte[] apply(Entry entry) {
        long revision = placement.revision();
        lastSlot = entry.position().slot();
        publish(placement.after(PlacementCodec.decodeCommand(entry.command())));
        return new byte[] {(byte) (placement.revision() - revision)};
    }

    private void publish(Placement next) {
        placement = next;
        onChange.run();
    }

    public CapturedState capture() {
        Placement captured = placement;
        return out -> {
            byte[] bytes = PlacementCodec.encode(captured);
            out.writeInt(bytes.length);
            out.write(bytes);
        };
    }

    public void restore(DataInput in) throws IOException {
        try {
            byte[] bytes =
                    new byte[(int) AllowedRange.require("placement", in.readInt(), "bytes", 1, SNAPSHOT_BYTES_MAX)];
            in.readFully(bytes);
            publish(PlacementCodec.decodePlacement(bytes));
        } catch (CorruptValueException | IllegalArgumentException malformed) {
            throw new IOException(malformed.getMessage(), malformed);
        }
    }
}
