// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.wallet;

import io.paxos.typed.Codec;
import io.paxos.typed.Codecs;

/** Money that enters an account, or leaves it if the amount is negative. It is both a command and an event. */
record Movement(String account, long cents) {

    /** With this account, the amount names a day, and the command charges that day's fee to all accounts. */
    static final String ALL_ACCOUNTS = "*";

    static final Codec<Movement> CODEC = Codec.of(
            movement -> Codec.STRING.encode(movement.cents + " " + movement.account),
            bytes -> parse(Codec.STRING.decode(bytes)));

    static final Codec<Boolean> BOOKED = Codec.of(yes -> new byte[] {(byte) (yes ? 1 : 0)}, bytes -> bytes[0] == 1);

    /** A result states whether the command was booked. A query names an account, and its answer is the balance. */
    static final Codecs<Movement, Boolean, String, Long> CODECS =
            Codecs.of(CODEC, BOOKED).withQueries(Codec.STRING, Codec.LONG);

    private static Movement parse(String text) {
        if (!text.matches("-?[0-9]{1,12} [!-~]{1,64}")) {
            throw new IllegalArgumentException("expected up to 12 digits and an account, such as -250 alice");
        }
        int space = text.indexOf(' ');
        return new Movement(text.substring(space + 1), Long.parseLong(text.substring(0, space)));
    }
}
