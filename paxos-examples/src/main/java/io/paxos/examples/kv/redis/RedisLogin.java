// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.redis;

import io.paxos.examples.kv.resp.FixedErrors;
import io.paxos.examples.kv.resp.RespLimits;
import io.paxos.examples.kv.resp.RespReply;
import io.paxos.examples.login.PasswordHash;
import io.paxos.examples.login.UserRight;
import io.paxos.examples.login.UsersFile;
import io.paxos.internal.session.SessionUser;
import io.paxos.transport.netty.ClientRight;
import io.paxos.transport.netty.internal.wire.ClientMessage;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The user and the right of one Redis connection. Without a users file, every client is the user {@code default}, and
 * may do everything. Runs on the event loop.
 */
public final class RedisLogin {

    static final String NO_PASSWORDS = FixedErrors.NO_PASSWORDS + ", but this server has no users and no passwords";
    static final String NOT_LOGGED_IN = "NOAUTH log in first, with AUTH, or with HELLO and its option AUTH";

    private static final String WRONG_PASSWORD = "WRONGPASS no such user, or wrong password";

    /** Some clients recognize this error by the words that Redis uses. */
    private static final String NO_USER_NAME = "ERR AUTH <password> called without any password configured for the"
            + " default user; send the user's name too";

    /** Maximum number of requests before the login. It bounds the unread replies and the guesses of a connection. */
    static final int EARLY_REQUESTS_MAX = 64;

    /** Enough for {@code HELLO} with the longest password. Large requests would use the memory of other clients. */
    private static final RespLimits EARLY_LIMITS = new RespLimits(16, 4 << 10, 8 << 10, 8 << 10);

    /** Estimated memory of an argument besides its characters, in bytes. */
    private static final int WORD_OVERHEAD_BYTES = 48;

    private final @Nullable UsersFile users;
    private final Supplier<String> address;
    private String user = SessionUser.DEFAULT_NAME;
    private PasswordHash password = PasswordHash.EMPTY;

    /** Null until the client logs in, unless the user {@code default} needs no password. */
    private @Nullable UserRight right;

    private int earlyRequests;

    /** @param address describes the client for the audit log */
    RedisLogin(@Nullable UsersFile users, Supplier<String> address) {
        this.users = users;
        this.address = address;
        this.right = users == null
                ? UserRight.EVERYTHING
                : users.rightOf(user, password).orElse(null);
    }

    String user() {
        return user;
    }

    boolean hasUsers() {
        return users != null;
    }

    boolean isLoggedIn() {
        return right != null;
    }

    /** Returns the right of a client that is logged in. */
    public UserRight right() {
        return Objects.requireNonNull(right);
    }

    /** Returns whether the client is logged in, and may use only some groups. */
    public boolean isLimited() {
        return right != null && right.isLimited();
    }

    /** Rejects a request that exceeds the user's groups. */
    public Action denial(String reason) {
        return new Action.Reject("NOPERM user '" + user + "' has the right " + right + ", " + reason);
    }

    /** Returns the limits for the next request. */
    RespLimits restrict(RespLimits afterLogin) {
        return isLoggedIn() ? afterLogin : EARLY_LIMITS;
    }

    /** Counts a request. Returns false if the client has sent too many without a login. */
    boolean endRequest() {
        return isLoggedIn() || ++earlyRequests < EARLY_REQUESTS_MAX;
    }

    /** Answers {@code AUTH [user] password}. */
    private byte[] answerAuth(List<String> arguments) {
        if (arguments.size() > 2) {
            return InvalidArgumentException.syntax().reply();
        }
        if (arguments.size() == 1 && users != null && users.allowsAnonymous()) {
            return RespReply.error(NO_USER_NAME);
        }
        String name = arguments.size() == 1 ? SessionUser.DEFAULT_NAME : arguments.get(0);
        String error = logIn(name, arguments.get(arguments.size() - 1));
        return error == null ? RespReply.status("OK") : RespReply.error(error);
    }

    /**
     * Changes the user. After an error, the connection keeps its user, as in Redis.
     *
     * @param secret the bytes of the password, decoded as ISO-8859-1
     * @return the error, or null
     */
    @Nullable
    String logIn(String name, String secret) {
        if (users == null) {
            return NO_PASSWORDS;
        }
        PasswordHash presented = PasswordHash.of(secret.getBytes(StandardCharsets.ISO_8859_1));
        UserRight granted = users.logIn(name, presented, address.get()).orElse(null);
        if (granted == null) {
            return WRONG_PASSWORD;
        }
        user = name;
        password = presented;
        right = granted;
        return null;
    }

    /**
     * Follows a change of the users.
     *
     * @return false if the client has lost a right or a group. The caller then closes the connection, because requests
     *     that wait or belong to a transaction were checked against the old right
     */
    boolean recheck() {
        if (users == null) {
            return true;
        }
        UserRight before = right;
        right = users.rightOf(user, password).orElse(null);
        return before == null || (right != null && right.includes(before));
    }

    /** Translates a request if the client may make it, and otherwise rejects it. */
    Action interpret(List<byte[]> call, CommandTable table) {
        if (users == null) {
            return table.interpret(call);
        }
        String name = OptionParser.keyword(call.get(0));
        if (name.equals("AUTH") && call.size() > 1) {
            List<String> words = CommandTable.texts(call.subList(1, call.size()));
            return new Action.LogIn(
                    () -> answerAuth(words),
                    words.stream()
                            .mapToInt(word -> word.length() + WORD_OVERHEAD_BYTES)
                            .sum());
        }
        if (CommandRights.isAllowedBeforeLogin(name) || CommandTable.isHttp(name)) {
            return table.interpret(call);
        }
        if (right == null) {
            return new Action.Reject(NOT_LOGGED_IN);
        }
        if (table.has(name)) {
            ClientRight needed = CommandRights.of(name, call);
            if (!right.level().includes(needed)) {
                return new Action.Reject("NOPERM " + ClientMessage.LoggedIn.denial(user, right.level(), name, needed));
            }
            if (right.isLimited() && CommandRights.needsAllGroups(name)) {
                return denial(name + " needs a right for all groups");
            }
            if (needed == ClientRight.ADMIN) {
                users.auditCommand(user, name, address.get());
            }
        }
        Action action = table.interpret(call);
        if (action instanceof Action.Once once) {
            return new Action.Once(once.command().withUser(user));
        }
        // The usual error repeats the request, which may be a mistyped AUTH or a password alone.
        return action instanceof Action.Reject reject && reject.isUnknownCommand()
                ? new Action.Reject(FixedErrors.UNKNOWN_COMMAND, true)
                : action;
    }
}
