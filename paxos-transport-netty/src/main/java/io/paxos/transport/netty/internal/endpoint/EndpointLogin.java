// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.endpoint;

import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import io.paxos.internal.session.SessionUser;
import io.paxos.transport.netty.ClientLogin;
import io.paxos.transport.netty.ClientRight;
import io.paxos.transport.netty.internal.connect.EventLoops;
import io.paxos.transport.netty.internal.connect.FailureText;
import io.paxos.transport.netty.internal.guard.RateLimitedLog;
import io.paxos.transport.netty.internal.wire.ClientMessage;
import io.paxos.transport.netty.internal.wire.ClientMessage.Login;
import io.paxos.transport.netty.internal.wire.ClientMessage.Reason;
import io.paxos.transport.netty.internal.wire.ClientMessage.Refusal;
import io.paxos.transport.netty.internal.wire.GroupDenial;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.IntUnaryOperator;
import java.util.stream.Stream;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;

/**
 * The user and the right of one connection. Without a guard, every client is the user {@code default}, and may do
 * everything. Runs on the event loop.
 *
 * <p>A connection never changes its user or its right. If a later check has another result, the node closes the
 * connection. That ends its sessions, watches and fetches, and the client logs in again.
 */
final class EndpointLogin {

    private final EndpointContext endpoint;
    private final Channel channel;
    private final Consumer<Refusal> onRefused;
    private @Nullable Login message;
    private @Nullable ClientRight right;
    private SessionUser user = SessionUser.DEFAULT;
    private @Nullable CompletableFuture<Optional<ClientRight>> pendingCheck;
    private long checkedGeneration;

    /** Null if the right covers all groups. */
    private @Nullable GroupVerdicts groups;

    /** @param onRefused sends the refusal, and closes the connection */
    EndpointLogin(EndpointContext endpoint, Channel channel, Consumer<Refusal> onRefused) {
        this.endpoint = endpoint;
        this.channel = channel;
        this.onRefused = onRefused;
    }

    /** Keeps the client's login until its hello arrives. Returns false if it has sent one before. */
    boolean offer(Login login) {
        if (message != null) {
            return false;
        }
        message = login;
        user = SessionUser.named(login.user());
        return true;
    }

    /** Checks the client after its hello. The callback runs on the event loop, unless the client is refused. */
    void check(Runnable onAccepted) {
        EndpointGuard guard = endpoint.guard;
        if (guard != null) {
            ask(guard, onAccepted);
        } else if (message == null) {
            right = ClientRight.ADMIN;
            onAccepted.run();
        } else {
            // The sessions of this client would have other ids here than on a node with a guard.
            onRefused.accept(new Refusal(Reason.LOGIN, "the client logs in, but this node has no users"));
        }
    }

    /** Checks an accepted client again, if its verdict may be out of date. */
    void recheck() {
        EndpointGuard guard = endpoint.guard;
        if (guard != null && pendingCheck == null && checkedGeneration != guard.generation()) {
            ask(guard, () -> {});
        }
        if (groups != null) {
            groups.checkIfDue();
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the stage only passes the verdict on
    private void ask(EndpointGuard guard, Runnable onAccepted) {
        checkedGeneration = guard.generation();
        String password = message == null ? "" : new String(message.password(), StandardCharsets.UTF_8);
        ClientLogin login = new ClientLogin(userName(), password, channel.remoteAddress(), certificates());
        if (groups == null && guard.checksGroups()) {
            groups = new GroupVerdicts(
                    guard, login, channel, this::onRightChanged, failure -> onGuardFailed(failure, password));
        }
        CompletableFuture<Optional<ClientRight>> check = guard.check(login);
        pendingCheck = check;
        check.whenComplete((verdict, failure) -> EventLoops.executeUnlessShutDown(channel.eventLoop(), () -> {
            pendingCheck = null;
            if (!channel.isActive() || check.isCancelled()) {
                return;
            }
            if (failure == null) {
                onVerdict(verdict, onAccepted);
            } else {
                onGuardFailed(failure, password);
            }
        }));
    }

    private void onVerdict(Optional<ClientRight> verdict, Runnable onAccepted) {
        if (verdict.isEmpty()) {
            onRefused.accept(new Refusal(
                    Reason.LOGIN, message == null ? "this node needs a login" : "no such user, or wrong password"));
        } else if (right != null && right != verdict.get()) {
            onRightChanged();
        } else {
            right = verdict.get();
            onAccepted.run();
            recheck();
        }
    }

    private void onRightChanged() {
        onRefused.accept(new Refusal(Reason.CLOSING, "the right of the user has changed"));
    }

    private void onGuardFailed(Throwable failure, String password) {
        String cause =
                password.isEmpty() ? failure.toString() : failure.toString().replace(password, "...");
        endpoint.warnings.warn(
                RateLimitedLog.Kind.REFUSED, endpoint.name() + ": the guard failed: " + FailureText.printable(cause));
        onRefused.accept(new Refusal(Reason.CLOSING, "the node cannot check logins; see its log"));
    }

    private List<X509Certificate> certificates() {
        SslHandler tls = channel.pipeline().get(SslHandler.class);
        try {
            return tls == null
                    ? List.of()
                    : Stream.of(tls.engine().getSession().getPeerCertificates())
                            .map(X509Certificate.class::cast)
                            .toList();
        } catch (SSLPeerUnverifiedException none) {
            return List.of();
        }
    }

    /** Withdraws a check that has not started, after the connection has closed. */
    void cancel() {
        EventLoops.cancel(pendingCheck);
        if (groups != null) {
            groups.cancel();
        }
    }

    boolean checksGroups() {
        return groups != null;
    }

    /**
     * Returns whether the right in the group is known. Otherwise asks the guard, and runs the action afterwards.
     *
     * @param root the group for which the guard is asked; see {@link io.paxos.ClusterLayout#rootOf}
     */
    boolean checkGroup(int group, int root, Runnable onKnown) {
        if (groups == null || groups.knows(group)) {
            return true;
        }
        groups.request(group, root, onKnown);
        return false;
    }

    /** Like {@link #checkGroup}, for several groups and without an action. */
    boolean checkGroups(List<Integer> numbers, IntUnaryOperator rootOf) {
        return groups == null || groups.requestAll(numbers, rootOf);
    }

    void forgetGroup(int group) {
        if (groups != null) {
            groups.forget(group);
        }
    }

    private String userName() {
        return message == null ? SessionUser.DEFAULT_NAME : message.user();
    }

    SessionUser user() {
        return user;
    }

    /** Returns the right of an accepted client. */
    ClientRight right() {
        return Objects.requireNonNull(right);
    }

    /** Returns why the client may not make a request, or null if it may. */
    @Nullable
    String denialOf(int group, String request, ClientRight needed) {
        if (!right().includes(needed)) {
            return ClientMessage.LoggedIn.denial(userName(), right(), request, needed);
        }
        if (groups == null) {
            return null;
        }
        Optional<ClientRight> inGroup = groups.rightIn(group);
        return inGroup.isPresent() && inGroup.get().includes(needed)
                ? null
                : GroupDenial.text(userName(), groups.rootOf(group), inGroup, request, needed);
    }
}
