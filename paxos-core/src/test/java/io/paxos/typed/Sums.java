// SPDX-License-Identifier: Apache-2.0
package io.paxos.typed;

/** A replicated sum, for tests. */
public final class Sums {

    public static final Codecs<Long, Long, String, Long> CODECS =
            Codecs.of(Codec.LONG, Codec.LONG).withQueries(Codec.STRING, Codec.LONG);

    private Sums() {}

    /** Returns a machine that adds each command. A query divides the sum by the number in its text. */
    public static ValueMachine<Long, Long, Long, String, Long> machine() {
        return ValueMachine.of(CODECS, 0L, Codec.LONG, (sum, amount) -> new Transition<>(sum + amount, sum + amount))
                .withQueries((sum, divisor) -> sum / Long.parseLong(divisor));
    }
}
