// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.client;

import java.net.InetAddress;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Tries the IP addresses of one host name one after another, and remembers why each of them failed. Not thread-safe.
 */
public final class HostAddresses {

    /**
     * The addresses already tried; cleared once all have been tried. An index into the lookup result would not work,
     * because name servers return the addresses in changing order.
     */
    private final Set<InetAddress> tried = new HashSet<>();

    private final Map<InetAddress, String> failures = new LinkedHashMap<>();
    private List<InetAddress> resolved = List.of();
    private @Nullable InetAddress current;
    private @Nullable String lastFailure;

    /** Selects the address for the next attempt from the result of a lookup, which must not be empty. */
    public InetAddress select(List<InetAddress> lookup) {
        resolved = lookup;
        tried.retainAll(lookup);
        failures.keySet().retainAll(lookup);
        if (!hasUntried()) {
            tried.clear();
        }
        InetAddress next = lookup.stream()
                .filter(address -> !tried.contains(address))
                .findFirst()
                .orElseThrow();
        tried.add(next);
        current = next;
        return next;
    }

    public boolean hasUntried() {
        return !tried.containsAll(resolved);
    }

    boolean hasSeveral() {
        return resolved.size() > 1;
    }

    /** Records that the selected address failed. If no address is selected, records that the name lookup failed. */
    public void onFailure(String reason) {
        if (current == null) {
            resolved = List.of();
            failures.clear();
        } else {
            failures.put(current, reason);
        }
        current = null;
        lastFailure = reason;
    }

    /** Returns the last failure of each address, or null if nothing has failed yet. */
    public @Nullable String describeFailures() {
        if (!hasSeveral() || failures.isEmpty()) {
            return lastFailure;
        }
        return failures.entrySet().stream()
                .map(failure -> failure.getKey().getHostAddress() + ": " + failure.getValue())
                .collect(Collectors.joining(", "));
    }
}
