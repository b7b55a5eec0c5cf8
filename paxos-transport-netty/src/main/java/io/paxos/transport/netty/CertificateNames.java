// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty;

import io.netty.util.NetUtil;
import io.paxos.model.ClusterId;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.connect.Address;
import io.paxos.transport.netty.connect.FailureText;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The subject alternative names of a certificate, and the rule that maps them to members.
 *
 * <p>If the certificate contains URIs such as {@code paxos://CLUSTER/NODE}, only these URIs count. Otherwise a DNS name
 * or an IP address must equal the member's host. That host comes from the configured peer list or from the replicated
 * log. Common names, wildcards and DNS lookups play no part.
 */
record CertificateNames(List<String> paxosUris, List<String> dnsNames, List<String> ipAddresses) {
    // Tags of GeneralName in RFC 5280.
    static final int DNS_NAME = 2;
    static final int URI = 6;
    static final int IP_ADDRESS = 7;

    private static final String SCHEME = "paxos:";

    static CertificateNames of(X509Certificate certificate) throws CertificateParsingException {
        Collection<List<?>> all = Objects.requireNonNullElse(certificate.getSubjectAlternativeNames(), List.of());
        List<String> uris = withTag(URI, all).stream()
                .filter(uri -> uri.regionMatches(true, 0, SCHEME, 0, SCHEME.length()))
                .toList();
        return new CertificateNames(uris, withTag(DNS_NAME, all), withTag(IP_ADDRESS, all));
    }

    private static List<String> withTag(int tag, Collection<List<?>> names) {
        return names.stream()
                .filter(name -> name.get(0).equals(tag))
                .map(name -> String.valueOf(name.get(1)))
                .toList();
    }

    static String uriOf(ClusterId cluster, NodeId node) {
        return prefixOf(cluster) + node;
    }

    private static String prefixOf(ClusterId cluster) {
        return SCHEME + "//" + cluster + "/";
    }

    /**
     * Returns whether the certificate is valid for the node.
     *
     * @param address the node's entry in the peer list, or null if it has none
     */
    boolean matches(ClusterId cluster, NodeId node, @Nullable Address address) {
        if (!paxosUris.isEmpty()) {
            return paxosUris.contains(uriOf(cluster, node));
        }
        if (address == null) {
            return false;
        }
        String host = address.host();
        byte[] literal = NetUtil.createByteArrayFromIpAddressString(host);
        if (literal != null) {
            return ipAddresses.stream()
                    .anyMatch(ip -> Arrays.equals(literal, NetUtil.createByteArrayFromIpAddressString(ip)));
        }
        String name = host.endsWith(".") ? host.substring(0, host.length() - 1) : host;
        return dnsNames.stream().anyMatch(name::equalsIgnoreCase);
    }

    /**
     * Lists the names that {@link #matches} uses, for log lines. A member of the given cluster appears as its node id.
     */
    String describe(ClusterId cluster) {
        String prefix = prefixOf(cluster);
        Stream<String> names = paxosUris.isEmpty()
                ? Stream.concat(dnsNames.stream(), ipAddresses.stream())
                : paxosUris.stream().map(uri -> uri.startsWith(prefix) ? uri.substring(prefix.length()) : uri);
        String text = names.collect(Collectors.joining(", "));
        return text.isEmpty() ? "no member and no host" : FailureText.printable(text);
    }
}
