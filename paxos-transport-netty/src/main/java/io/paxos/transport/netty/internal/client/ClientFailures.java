// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.client;

import io.paxos.ReadRefusal;
import io.paxos.internal.base.jvm.HiddenMember;
import io.paxos.transport.netty.client.LoginRefusedException;
import io.paxos.transport.netty.client.RemoteReadException;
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

    public static final HiddenMember<ReadConstructor> FOR_READS = new HiddenMember<>(RemoteReadException.class);
    public static final HiddenMember<Function<String, LoginRefusedException>> FOR_LOGINS =
            new HiddenMember<>(LoginRefusedException.class);

    private ClientFailures() {}

    public static RemoteReadException readFailed(@Nullable ReadRefusal reason, String detail) {
        boolean isTransient =
                reason != ReadRefusal.TOO_LARGE && reason != ReadRefusal.THREW && reason != ReadRefusal.KEY_MOVED;
        return FOR_READS
                .get()
                .create(reason == null ? ReadRefusal.FAILED : reason, reason + ": " + detail, isTransient);
    }

    /** Returns the failure of a request that no node allows, because of the login or because none serves its log. */
    public static RemoteReadException readDenied(String message) {
        return FOR_READS.get().create(ReadRefusal.FAILED, message, false);
    }

    static LoginRefusedException loginRefused(String message) {
        return FOR_LOGINS.get().apply(message);
    }
}
