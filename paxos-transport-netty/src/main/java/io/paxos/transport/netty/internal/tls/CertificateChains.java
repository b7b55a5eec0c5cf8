// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.tls;

import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.stream.Stream;

/** Relates certificates to their issuers. The order within a file plays no part. */
final class CertificateChains {
    private static final Comparator<X509Certificate> BY_EXPIRY = Comparator.comparing(X509Certificate::getNotAfter);

    /** A path from the node's certificate up to {@code top}. */
    private record Route(X509Certificate top, X509Certificate firstToExpire, boolean trusted) {}

    private CertificateChains() {}

    /**
     * Returns the chain to present: the best of the node's certificates, and then its issuers. An issuer can have
     * several certificates, as after a renewal or with two roots. All of them stay, so that each peer finds its path.
     *
     * @param own the certificates that belong to the node's key; not empty
     */
    static List<X509Certificate> build(List<X509Certificate> own, List<X509Certificate> all, Instant now) {
        Comparator<X509Certificate> byMerit = Comparator.<X509Certificate, Boolean>comparing(each -> isValid(each, now))
                .thenComparing(BY_EXPIRY);
        Set<X509Certificate> chain = new LinkedHashSet<>();
        Deque<X509Certificate> pending = new ArrayDeque<>(List.of(Collections.max(own, byMerit)));
        while (!pending.isEmpty()) {
            X509Certificate next = pending.pop();
            if (chain.add(next)) {
                issuersOf(next, all)
                        .filter(issuer -> !own.contains(issuer))
                        .sorted(byMerit)
                        .forEach(pending::push);
            }
        }
        return List.copyOf(chain);
    }

    private static boolean isValid(X509Certificate certificate, Instant now) {
        return !now.isBefore(certificate.getNotBefore().toInstant())
                && !now.isAfter(certificate.getNotAfter().toInstant());
    }

    /**
     * Returns the certificate that expires first on the path from the node's certificate to a trusted CA. Of several
     * paths, the one that lasts longest counts. If no path reaches a trusted CA, paths end where the chain ends.
     */
    static X509Certificate firstToExpire(List<X509Certificate> chain, List<X509Certificate> cas) {
        X509Certificate own = chain.get(0);
        Queue<Route> routes = new PriorityQueue<>(Comparator.comparing(Route::firstToExpire, BY_EXPIRY.reversed()));
        routes.add(new Route(own, own, cas.contains(own)));
        Set<X509Certificate> visited = new HashSet<>();
        X509Certificate withoutTrust = null;
        while (!routes.isEmpty()) {
            Route route = routes.remove();
            if (route.trusted()) {
                return route.firstToExpire();
            }
            if (visited.add(route.top())) {
                List<Route> longer = extend(route, chain, cas);
                routes.addAll(longer);
                if (withoutTrust == null && (longer.isEmpty() || isSelfSigned(route.top()))) {
                    withoutTrust = route.firstToExpire();
                }
            }
        }
        return withoutTrust == null ? own : withoutTrust;
    }

    private static List<Route> extend(Route route, List<X509Certificate> chain, List<X509Certificate> cas) {
        return Stream.concat(issuersOf(route.top(), cas), issuersOf(route.top(), chain))
                .map(issuer -> new Route(
                        issuer,
                        Collections.min(List.of(route.firstToExpire(), issuer), BY_EXPIRY),
                        cas.contains(issuer)))
                .toList();
    }

    static boolean isSelfSigned(X509Certificate certificate) {
        return isSignedBy(certificate, certificate);
    }

    private static Stream<X509Certificate> issuersOf(X509Certificate certificate, List<X509Certificate> candidates) {
        return candidates.stream().filter(candidate -> isSignedBy(certificate, candidate));
    }

    private static boolean isSignedBy(X509Certificate certificate, X509Certificate ca) {
        if (!certificate.getIssuerX500Principal().equals(ca.getSubjectX500Principal())) {
            return false;
        }
        try {
            certificate.verify(ca.getPublicKey());
            return true;
        } catch (GeneralSecurityException otherKey) {
            return false;
        }
    }
}
