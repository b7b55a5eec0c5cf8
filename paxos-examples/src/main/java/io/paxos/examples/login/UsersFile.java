// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.login;

import static io.paxos.internal.base.Checks.checkIo;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.paxos.ClusterLayout;
import io.paxos.internal.base.log.Loggers;
import io.paxos.internal.facade.EndpointStatus;
import io.paxos.internal.transport.RestartHazard;
import io.paxos.transport.netty.ClientGuard;
import io.paxos.transport.netty.ClientLogin;
import io.paxos.transport.netty.ClientRight;
import io.paxos.transport.netty.GroupGuard;
import io.paxos.transport.netty.client.NettyClientEndpointBuilder;
import io.paxos.transport.netty.internal.guard.RateLimitedLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;

/**
 * The users of a running server. If a changed file is unusable, the old users stay in force. One thread at a time
 * calls {@link #reload}. Any thread may call the other methods.
 *
 * <p>To introduce users in a running cluster:
 * <ol>
 *   <li>Restart the servers one by one, with a file that also has the line {@code default admin none}. That line admits
 *     clients without a login. Beyond loopback, it needs {@code --protected-mode no}.
 *   <li>Give each application its login. Its {@code ONCE} numbers begin again at 1.
 *   <li>Remove that line.
 * </ol>
 *
 * <p>To change a password without downtime, run {@code user add} without {@code --users}. Append the printed hash to
 * the user's line, and remove the old hash when all clients have the new password.
 */
public final class UsersFile implements ClientGuard, GroupGuard, EndpointStatus {

    private static final Logger LOG = Loggers.of(UsersFile.class);
    private static final Logger AUDIT = Loggers.of("io.paxos.audit");

    private final Path file;
    private final boolean needsLogins;
    private final boolean hasGroups;
    private final RateLimitedLog refusals = new RateLimitedLog(AUDIT, System::nanoTime);
    private volatile UserList users;
    private volatile String rejection = "";
    private volatile String checksum;
    private byte[] lastContent;

    /** Whether {@link #users} or {@link #rejection} already reflects {@link #lastContent}. */
    private boolean isParsed = true;

    /**
     * Reads the file.
     *
     * @param needsLogins whether the file is unusable if it admits clients without a password
     * @param hasGroups whether the server has groups. Otherwise the file is unusable if it limits a user to some
     * @throws IOException with a message that names the file and the reason
     */
    public UsersFile(Path file, boolean needsLogins, boolean hasGroups) throws IOException {
        this.file = file;
        this.needsLogins = needsLogins;
        this.hasGroups = hasGroups;
        this.lastContent = read();
        this.users = parse(lastContent);
        this.checksum = users.checksum();
    }

    private byte[] read() throws IOException {
        if (Files.exists(file) && !Files.isRegularFile(file)) { // a pipe could block, and has its content only once
            throw new IOException(file + ": is not a regular file");
        }
        return SecretText.read(file);
    }

    private UserList parse(byte[] content) throws IOException {
        UserList parsed;
        try {
            parsed = UserList.parse(content);
        } catch (IllegalArgumentException invalid) {
            throw new IOException(file + ": " + invalid.getMessage(), invalid);
        }
        checkIo(!parsed.byName().isEmpty(), file + ": has no user; add one with 'paxos-kv user add'");
        if (needsLogins && parsed.allowsAnonymous()) {
            throw new IOException(file + ": the user default has no password, which --protected-mode forbids"
                    + " on an address that other machines can"
                    + " reach; remove that line, or set --protected-mode no");
        }
        for (User user : parsed.byName().values()) {
            if (!hasGroups && user.right().isLimited()) {
                throw new IOException(
                        file + ": the user " + user.name() + " is limited to groups, but this server has no --groups");
            }
        }
        return parsed;
    }

    /**
     * Reads the file. Its content counts once two consecutive calls have read it, because an editor may be writing it.
     *
     * @return whether the users have changed
     */
    public boolean reload() {
        try {
            boolean wasParsed = isParsed;
            isParsed = false; // stays so if the read fails
            byte[] previous = lastContent;
            lastContent = read();
            isParsed = Arrays.equals(previous, lastContent);
            if (!isParsed || wasParsed) {
                return false;
            }
            UserList loaded = parse(lastContent);
            boolean hasChanged = !loaded.equals(users);
            boolean wasRejected = !rejection.isEmpty();
            users = loaded;
            checksum = loaded.checksum();
            rejection = "";
            if (hasChanged || wasRejected) {
                report();
            }
            return hasChanged;
        } catch (IOException unusable) {
            reject(String.valueOf(unusable.getMessage()));
        } catch (RuntimeException | OutOfMemoryError unexpected) { // an uncaught failure would end all later reloads
            isParsed = false;
            reject(file + ": " + unexpected.getClass().getName());
        }
        return false;
    }

    private void reject(String reason) {
        if (!reason.equals(rejection)) {
            LOG.warn("kept the old users: {}", reason);
        }
        rejection = reason;
    }

    /** Logs the number of users. */
    public void report() {
        UserList current = users;
        LOG.info(
                "loaded {}, users: {}, login {}",
                file,
                current.byName().size(),
                current.allowsAnonymous() ? "optional" : "required");
    }

    /** Returns a sentence for the health if a right names only children of splits. It describes the first one. */
    public Optional<String> describeIdleRight(ClusterLayout layout) {
        if (!layout.hasSplit()) {
            return Optional.empty();
        }
        return users.byName().values().stream()
                .flatMap(user -> user.right().idleRanges(layout).stream()
                        .map(range ->
                                "the right " + user.right() + " of user " + user.name() + " grants nothing in group "
                                        + range + ", which a split has created; name its root in the users file"))
                .findFirst();
    }

    UserList users() {
        return users;
    }

    /** Returns a word that is equal for files with the same users, rights and passwords. */
    public String checksum() {
        return checksum;
    }

    /** Adds the users to the client port. */
    public NettyClientEndpointBuilder applyTo(NettyClientEndpointBuilder endpoint) {
        return hasGroups ? endpoint.guard(this, this) : endpoint.guard(this);
    }

    /** Returns whether clients need no password. */
    public boolean allowsAnonymous() {
        return users.allowsAnonymous();
    }

    /** Returns the user's right, or empty if there is no such user or the password is wrong. */
    public Optional<UserRight> rightOf(String name, PasswordHash password) {
        return users.rightOf(name, password);
    }

    /** Like {@link #rightOf}, and writes a refusal to the audit log. */
    public Optional<UserRight> logIn(String name, PasswordHash password, String address) {
        UserList current = users;
        Optional<UserRight> right = current.rightOf(name, password);
        if (right.isEmpty()) {
            String user = current.byName().containsKey(name) ? "user '" + name + "'" : "an unknown user";
            refusals.warn(RateLimitedLog.Kind.REFUSED, "refused the login of " + user + " from " + address);
        }
        return right;
    }

    /** Writes a command that needs the right admin to the audit log. */
    public void auditCommand(String name, String command, String address) {
        AUDIT.info("user '{}' from {} sends {}", name, address, command);
    }

    @Override
    public Optional<ClientRight> check(ClientLogin login) {
        Optional<UserRight> right = login.isAnonymous()
                ? rightOf(login.user(), PasswordHash.EMPTY)
                : logIn(login.user(), hashOf(login), login.address().toString());
        return right.map(UserRight::level);
    }

    @Override
    public Optional<ClientRight> check(ClientLogin login, int group) {
        return rightOf(login.user(), hashOf(login))
                .filter(right -> right.covers(group))
                .map(UserRight::level);
    }

    private static PasswordHash hashOf(ClientLogin login) {
        return PasswordHash.of(login.password().getBytes(UTF_8));
    }

    @Override
    public Optional<Instant> certificateExpiry() {
        return Optional.empty();
    }

    @Override
    public Set<RestartHazard> restartHazards() {
        return rejection.isEmpty() ? Set.of() : Set.of(RestartHazard.USERS_REJECTED);
    }

    @Override
    public List<String> problems() {
        String reason = rejection;
        return reason.isEmpty() ? List.of() : List.of("kept the old users: " + reason);
    }
}
