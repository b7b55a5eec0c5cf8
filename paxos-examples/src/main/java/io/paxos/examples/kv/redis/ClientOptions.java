// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.redis;

import io.paxos.examples.kv.resp.RespReply;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/** The settings that a client chooses with {@code HELLO} and {@code CLIENT}. The connection's event loop owns them. */
public final class ClientOptions {

    private static final AtomicLong LAST_ID = new AtomicLong();

    /** No other connection of this process has this number. */
    final long id = LAST_ID.incrementAndGet();

    final RedisLogin login;

    /** Empty if the client set none. */
    String name = "";

    boolean resp3;

    private boolean repliesOff;
    private int repliesToSkip;

    ClientOptions(RedisLogin login) {
        this.login = login;
    }

    void setRepliesOff(boolean off) {
        repliesOff = off;
        repliesToSkip = 0;
    }

    /** Suppresses the replies to the current request and to the next one. */
    void skipNextReply() {
        repliesToSkip = 2;
    }

    /** Returns whether the client wants the reply to the current request. */
    boolean wantsReply() {
        return repliesToSkip == 0 && !repliesOff;
    }

    void endRequest() {
        repliesToSkip = Math.max(0, repliesToSkip - 1);
    }

    /** Encodes a text of several lines in the client's protocol. */
    public byte[] encodeText(String text) {
        return resp3 ? RespReply.verbatim(text) : RespReply.bulk(text);
    }

    /** Encodes alternating keys and values in the client's protocol. */
    public byte[] encodeMap(List<byte[]> keysAndValues) {
        return resp3 ? RespReply.map(keysAndValues) : RespReply.array(keysAndValues);
    }
}
