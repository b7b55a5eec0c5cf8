// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.client;

import io.paxos.PaxosException;
import io.paxos.ReadRefusal;
import io.paxos.transport.netty.client.LoginRefusedException;
import io.paxos.transport.netty.client.RemoteReadException;
import java.lang.invoke.MethodHandles;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Creates the client's exported exceptions, so that their constructors need not be API. The initializer of each of
 * those classes installs its constructor here.
 */
public final class ClientFailures {

    /** The private constructor of {@link RemoteReadException}. */
    public interface ReadConstructor {
        RemoteReadException create(ReadRefusal reason, String message, boolean isTransient);
    }

    private static volatile @Nullable ReadConstructor forReads;
    private static volatile @Nullable Function<String, LoginRefusedException> forLogins;

    private ClientFailures() {}

    public static void installForReads(ReadConstructor constructor) {
        forReads = constructor;
    }

    public static void installForLogins(Function<String, LoginRefusedException> constructor) {
        forLogins = constructor;
    }

    public static RemoteReadException readFailed(@Nullable ReadRefusal reason, String detail) {
        boolean isTransient =
                reason != ReadRefusal.TOO_LARGE && reason != ReadRefusal.THREW && reason != ReadRefusal.KEY_MOVED;
        return newReadException(reason == null ? ReadRefusal.FAILED : reason, reason + ": " + detail, isTransient);
    }

    /** Returns the failure of a request that no node allows, because of the login or because none serves its log. */
    public static RemoteReadException readDenied(String message) {
        return newReadException(ReadRefusal.FAILED, message, false);
    }

    static LoginRefusedException loginRefused(String message) {
        initialize(LoginRefusedException.class);
        return Objects.requireNonNull(forLogins).apply(message);
    }

    private static RemoteReadException newReadException(ReadRefusal reason, String message, boolean isTransient) {
        initialize(RemoteReadException.class);
        return Objects.requireNonNull(forReads).create(reason, message, isTransient);
    }

    private static void initialize(Class<? extends PaxosException> type) {
        try {
            MethodHandles.lookup().ensureInitialized(type);
        } catch (IllegalAccessException impossible) {
            throw new IllegalStateException(impossible);
        }
    }
}
