// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.node;

import io.paxos.examples.kv.redis.Refusals.Limit;
import io.paxos.examples.kv.resp.RespReply;
import io.paxos.internal.model.Decline;

/** The error replies to a {@link OnceCommand}. The leading error code states whether the command took effect. */
public final class OnceErrors {

    private OnceErrors() {}

    /** The command took effect, and its reply is no longer stored. */
    static byte[] replyNotStored(OnceName name, long sequence, long lastApplied) {
        return RespReply.error("APPLIED sequence " + sequence + " of client '" + name.client()
                + "' was applied before, and its reply is no longer stored; the last applied sequence is "
                + lastApplied);
    }

    /** The command had no effect. Unlike after all other refusals, the same number cannot be used again. */
    static byte[] declined(OnceName name, long sequence, Decline cause) {
        return RespReply.error("DECLINED sequence " + sequence + " of client '" + name.client()
                + "' is not applied, and is used up, so send the command with your next number: " + cause.describe());
    }

    /** The reply is no longer stored, and the log remembers only the last command that it has declined. */
    static byte[] appliedOrDeclined(OnceName name, long sequence) {
        return RespReply.error("UNKNOWN sequence " + sequence + " of client '" + name.client()
                + "' was applied or declined, and is used up. Its reply is no longer stored, so do not retry");
    }

    /** The client skipped a sequence number. */
    static byte[] gap(OnceCommand command, long expected) {
        return RespReply.error("GAP sequence " + command.sequence() + " of client '" + command.client()
                + "', not applied: " + expected + " is next");
    }

    /** A client without a session sent a sequence number above 1. Only number 1 opens a session. */
    static byte[] noSession(OnceCommand command) {
        return RespReply.error("EXPIRED client '" + command.client() + "' is not known, sequence " + command.sequence()
                + " is not applied: the name has expired or never sent sequence 1. Start at 1 with a new name");
    }

    /** The session expired while the command was in flight. */
    static byte[] expired(OnceCommand command) {
        return RespReply.error("EXPIRED client '" + command.client() + "' was idle for too long, sequence "
                + command.sequence() + " is not applied by this attempt. Start at 1 with a new name");
    }

    /** The session expired while this node caught up from a snapshot, so the command's outcome is unknown. */
    static byte[] expiredWithUnknownOutcome(OnceCommand command) {
        return RespReply.error("UNKNOWN sequence " + command.sequence() + " of client '" + command.client()
                + "' may have been applied. The name has expired, so the outcome is lost."
                + " Start at 1 with a new name");
    }

    public static byte[] tooManyClients(OnceCommand command) {
        return Limit.ONCE_NAMES.refusal("sequence " + command.sequence()
                + " is not applied. Use one name per client and a new number per request"
                + "; idle names expire after --once-timeout-millis");
    }

    public static byte[] tooManyOfUser(OnceCommand command) {
        return Limit.USER_SESSIONS.refusal("'" + command.user() + "' use ONCE, sequence " + command.sequence()
                + " is not applied. Reuse names, or raise --user-sessions");
    }

    static byte[] notOpened(OnceCommand command) {
        return RespReply.error(
                "ERR the name '" + command.client() + "' cannot be used, not applied; choose another one");
    }

    /** The outcome is unknown. The client may safely repeat the command on any node, with the same sequence number. */
    public static byte[] unknown(OnceCommand command) {
        return RespReply.error("UNKNOWN sequence " + command.sequence() + " of client '" + command.client()
                + "' may have been applied; retry with the same number on any node");
    }
}
