// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.redis;

import io.paxos.examples.kv.resp.RespReply;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/** The settings that a client chooses with {@code HELLO} and {@code CLIENT}. The connection's event loop owns them. */
public final class ClientOptions {

    private static final AtomicLong LAST_ID = new AtomicLong();

    private final long id = LAST_ID.incrementAndGet();
    private final RedisLogin login;
    private String name = "";
    private boolean resp3;
    private boolean repliesOff;
    private int repliesToSkip;

    /** Returns a number that no other connection of this process has. */
    ClientOptions(RedisLogin login) {
        this.login = login;
    }

    RedisLogin login() {
        return login;
    }

    long id() {
        return id;
    }

    /** Returns the name, which is empty if the client set none. */
    String name() {
        return name;
    }

    void setName(String name) {
        this.name = name;
    }

    boolean isResp3() {
        return resp3;
    }

    void setResp3(boolean resp3) {
        this.resp3 = resp3;
    }

    void setRepliesOff(boolean off) {
        repliesOff = off;
        repliesToSkip = 0;
    }

    /** Suppresses the replies to the current request and to the next one. */
    void skipNextReply() {
        repliesToSkip = 2;
    }

    /** Ends the current request. Returns whether the client wants its reply. */
    boolean endRequest() {
        if (repliesToSkip > 0) {
            repliesToSkip--;
            return false;
        }
        return !repliesOff;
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
