// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.wire;

import io.paxos.message.MalformedFrameException;
import io.paxos.transport.netty.ClientRight;
import io.paxos.transport.netty.internal.wire.ClientMessage.LoggedIn;
import io.paxos.transport.netty.internal.wire.ClientMessage.Login;
import java.nio.ByteBuffer;
import java.util.List;

/** Encodes and decodes the bodies of {@link Login} and {@link LoggedIn}. */
final class LoginFields {

    /** The code of a right is its index plus one. */
    private static final List<ClientRight> RIGHTS = List.of(ClientRight.READ, ClientRight.WRITE, ClientRight.ADMIN);

    private LoginFields() {}

    static boolean handles(ClientMessage message) {
        return message instanceof Login || message instanceof LoggedIn;
    }

    static long length(ClientMessage message) {
        return message instanceof Login login ? ClientFields.textLength(login.user()) + 4 + login.password().length : 1;
    }

    static void write(ClientMessage message, ByteBuffer out) {
        if (message instanceof Login login) {
            ClientFields.write(login.user(), out);
            out.putInt(login.password().length).put(login.password());
        } else {
            out.put((byte) (RIGHTS.indexOf(((LoggedIn) message).right()) + 1));
        }
    }

    static LoggedIn readLoggedIn(ByteBuffer in) {
        int code = in.get();
        if (code < 1 || code > RIGHTS.size()) {
            throw new MalformedFrameException(
                    "right: code " + code + " is outside the allowed range 1.." + RIGHTS.size());
        }
        return new LoggedIn(RIGHTS.get(code - 1));
    }
}
