// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.wire;

import io.paxos.message.MalformedFrameException;

/** The wire codes of the messages. They never change. */
public enum ClientMessageKind {
    HELLO(1, ClientMessage.Hello.class),
    WELCOME(2, ClientMessage.Welcome.class),
    REFUSAL(3, ClientMessage.Refusal.class),
    ATTACH(4, ClientMessage.Attach.class),
    ATTACHED(5, ClientMessage.Attached.class),
    DETACH(6, ClientMessage.Detach.class),
    SUBMIT(7, ClientMessage.Submit.class),
    RESULTS(8, ClientMessage.Results.class),
    GAP(9, ClientMessage.Gap.class),
    REFUSED(10, ClientMessage.Refused.class),
    ENDED(11, ClientMessage.Ended.class),
    READS(12, ClientMessage.Reads.class),
    ANSWERS(13, ClientMessage.Answers.class),
    LEADER(14, ClientMessage.Leader.class),
    PING(15, ClientMessage.Ping.class),
    PONG(16, ClientMessage.Pong.class),
    REJECTED(17, ClientMessage.Rejected.class),
    SUBSCRIBE(18, ClientMessage.Subscribe.class),
    UNSUBSCRIBE(19, ClientMessage.Unsubscribe.class),
    FOUNDED(20, ClientMessage.Founded.class),
    FETCH(21, ClientMessage.Fetch.class),
    LOCATE(22, ClientMessage.Locate.class),
    HOLD(23, ClientMessage.Hold.class),
    PAGE(24, ClientMessage.Page.class),
    LOGIN(25, ClientMessage.Login.class),
    LOGGED_IN(26, ClientMessage.LoggedIn.class),
    GROUP(27, ClientMessage.Group.class),
    ROUTES_WANTED(28, ClientMessage.RoutesWanted.class),
    ROUTES(29, ClientMessage.Routes.class),
    JOIN(30, ClientMessage.Join.class),
    JOINED(31, ClientMessage.Joined.class),
    NOT_HOSTED(32, ClientMessage.NotHosted.class),
    AWAIT(33, ClientMessage.Await.class),
    TIME(34, ClientMessage.Time.class),
    EPOCHS(35, ClientMessage.Epochs.class);

    private static final ClientMessageKind[] ALL = values();

    final int code;
    final Class<? extends ClientMessage> type;

    ClientMessageKind(int code, Class<? extends ClientMessage> type) {
        this.code = code;
        this.type = type;
    }

    public static ClientMessageKind of(ClientMessage message) {
        for (ClientMessageKind kind : ALL) {
            if (kind.type == message.getClass()) {
                return kind;
            }
        }
        throw new IllegalStateException("there is no wire code for " + message);
    }

    static ClientMessageKind ofCode(int code) {
        if (code < 1 || code > ALL.length) {
            throw new MalformedFrameException(
                    "client message kind: " + code + " is outside the allowed range 1.." + ALL.length);
        }
        return ALL[code - 1];
    }
}
