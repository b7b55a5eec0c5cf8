// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.explore;

import io.paxos.internal.model.Ballot;
import io.paxos.internal.simulation.synod.Effects.Envelope;
import io.paxos.internal.simulation.synod.Member;
import io.paxos.internal.simulation.synod.Memory;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * A member and its disk.
 *
 * @param member the state in memory
 * @param forced the state that a restart would recover
 * @param unforced steps whose writes or messages still wait for the disk, oldest first
 * @param revealed the highest ballot of a promise or vote that the member has reported; survives crashes
 * @param attempts the number of its attempts; survives crashes, so that each attempt proposes a new value
 */
public record SynodNode(Member member, Memory forced, List<Unforced> unforced, Ballot revealed, int attempts) {

    public SynodNode {
        unforced = List.copyOf(unforced);
    }

    /**
     * The pending write of one step.
     *
     * @param memory the disk's content after the force
     * @param held the messages to send after the force
     */
    public record Unforced(Memory memory, List<Envelope> held) {
        public Unforced {
            held = List.copyOf(held);
        }

        /** Returns a copy that also holds these messages, without duplicates. */
        Unforced holding(List<Envelope> more) {
            Set<Envelope> all = new LinkedHashSet<>(held);
            all.addAll(more);
            return new Unforced(memory, List.copyOf(all));
        }
    }
}
