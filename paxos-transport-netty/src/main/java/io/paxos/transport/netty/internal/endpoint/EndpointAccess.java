// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.endpoint;

import io.paxos.internal.base.InvalidSettingException;
import io.paxos.internal.facade.EndpointStatus;
import io.paxos.transport.netty.ClientGuard;
import io.paxos.transport.netty.ClientLogin;
import io.paxos.transport.netty.ClientRight;
import io.paxos.transport.netty.GroupGuard;
import io.paxos.transport.netty.internal.connect.Address;
import io.paxos.transport.netty.internal.tls.ClusterSecret;
import io.paxos.transport.netty.internal.tls.SecretSource;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Decides which clients a port admits. A port that other machines reach must encrypt and demand a credential, unless a
 * setting opens it. The health then shows that. Thread-safe.
 */
public final class EndpointAccess implements EndpointStatus {

    /** The origin of a port's certificate. */
    public enum Encryption {
        NONE,
        SECRET,
        OWN_CERTIFICATE,
        /** An own certificate, and each TLS client needs one too. */
        MUTUAL
    }

    /** What the operator's settings allow besides clients with TLS and a credential. */
    public enum Opening {
        NONE,
        PLAIN_TCP,
        /** Plain TCP, and clients without a login. */
        ALL
    }

    private final boolean isLoopback;
    private final Encryption encryption;
    private final Opening opening;
    private final boolean hasGuard;

    /** Whether the guard has admitted a client without a credential since its users last changed. */
    private volatile boolean guardAdmitsAll;

    /**
     * Creates the rules of one port.
     *
     * @param isLoopback of the bound address. The address of a peer proves nothing, because it may be a proxy
     */
    public EndpointAccess(boolean isLoopback, Encryption encryption, Opening opening, boolean hasGuard) {
        this.isLoopback = isLoopback;
        this.encryption = encryption;
        this.opening = opening;
        this.hasGuard = hasGuard;
    }

    /**
     * Refuses a port that would be open by accident.
     *
     * @throws InvalidSettingException with the missing settings: {@code secret} for TLS, and {@code guard} for logins
     */
    public void requireClosedOrChosen(Address bind) {
        if (isLoopback || opening == Opening.ALL) {
            return;
        }
        List<String> missing = new ArrayList<>();
        List<String> needs = new ArrayList<>();
        StringBuilder advice = new StringBuilder();
        if (encryption == Encryption.NONE && opening == Opening.NONE) {
            missing.add("secret");
            needs.add("TLS");
            advice.append("Create a secret with `" + ClusterSecret.COMMAND + "`, and give it to every node with ")
                    .append(SecretSource.FILE_VARIABLE + " or the transport's secretFile(...). ");
        }
        // A plain client has no certificate.
        if (!hasGuard && (encryption != Encryption.MUTUAL || opening == Opening.PLAIN_TCP)) {
            missing.add("guard");
            needs.add("logins");
            advice.append("Check the logins with guard(...). ");
        }
        if (!missing.isEmpty()) {
            throw new InvalidSettingException(
                    String.join(", ", missing) + ": other machines can reach the client port " + bind + ", so it needs "
                            + String.join(" and ", needs) + ". " + advice + "If the network protects the port, call "
                            + (hasGuard ? "tlsOptional(true)" : "openToAll(true)") + " instead",
                    null,
                    missing.toArray(String[]::new));
        }
    }

    /** Returns why the port refuses a client without TLS, or empty if it serves one. */
    Optional<String> refusalOfPlainClients() {
        if (opening != Opening.NONE || encryption == Encryption.NONE) {
            return Optional.empty();
        }
        if (encryption != Encryption.SECRET) {
            return Optional.of("this port needs TLS; give the client the CA of the node, with tls(...)"
                    + " or paxos.remote.tls-bundle");
        }
        return isLoopback
                ? Optional.empty()
                : Optional.of("this port needs TLS; give the client the public part of the cluster's secret, with"
                        + " trust(...), paxos.remote.trust or --trust. `paxos-kv secret --public FILE` prints it");
    }

    /** Returns the guard that the port asks. */
    public ClientGuard around(ClientGuard guard) {
        return login -> {
            if (isExempt(login)) {
                return Optional.of(ClientRight.ADMIN);
            }
            Optional<ClientRight> right = guard.check(login);
            if (hasNoCredential(login) && right != null && right.isPresent()) {
                guardAdmitsAll = true;
            }
            return right;
        };
    }

    /** Like {@link #around(ClientGuard)}, for the right in a group. */
    public GroupGuard aroundGroups(GroupGuard guard) {
        return (login, group) -> isExempt(login) ? Optional.of(ClientRight.ADMIN) : guard.check(login, group);
    }

    private boolean isExempt(ClientLogin login) {
        return opening == Opening.ALL && hasNoCredential(login);
    }

    private static boolean hasNoCredential(ClientLogin login) {
        return login.isAnonymous() && login.certificates().isEmpty();
    }

    /** Forgets what the guard has admitted, before it checks all clients again. */
    public void onUsersChanged() {
        guardAdmitsAll = false;
    }

    @Override
    public List<String> openPorts() {
        if (isLoopback) {
            return List.of();
        }
        if (opening == Opening.ALL) {
            return List.of("the client port serves every caller, without TLS or a login");
        }
        List<String> found = new ArrayList<>();
        if (opening == Opening.PLAIN_TCP) {
            found.add("the client port accepts plain TCP, so passwords and data may travel in clear text");
        }
        if (guardAdmitsAll) {
            found.add("the guard of the client port admits clients without a login");
        }
        return List.copyOf(found);
    }

    @Override
    public Optional<Instant> certificateExpiry() {
        return Optional.empty();
    }

    @Override
    public List<String> problems() {
        return List.of();
    }
}
