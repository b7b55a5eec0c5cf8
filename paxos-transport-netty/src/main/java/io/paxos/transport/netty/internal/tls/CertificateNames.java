// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.tls;

import io.netty.util.NetUtil;
import io.paxos.model.ClusterId;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.internal.connect.Address;
import io.paxos.transport.netty.internal.connect.FailureText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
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
public record CertificateNames(List<String> paxosUris, List<String> dnsNames, List<String> ipAddresses) {
    // Tags of GeneralName in RFC 5280.
    static final int DNS_NAME = 2;
    static final int URI = 6;
    static final int IP_ADDRESS = 7;

    private static final String SCHEME = "paxos:";
    private static final String EXTENSION = "2.5.29.17";
    private static final int IPV4_BYTES = 4;
    private static final int IPV6_BYTES = 16;

    /** Decodes the names itself. The JDK drops all names if it dislikes one, such as {@code paxos://orders./n1}. */
    public static CertificateNames of(X509Certificate certificate) throws CertificateParsingException {
        byte[] extension = certificate.getExtensionValue(EXTENSION);
        try {
            return decode(
                    extension == null
                            ? List.of()
                            : Der.first(Der.first(extension).content()).children());
        } catch (IOException malformed) {
            throw new CertificateParsingException("the subject alternative names are damaged", malformed);
        }
    }

    private static CertificateNames decode(List<Der> names) {
        return new CertificateNames(
                withTag(URI, names)
                        .map(CertificateNames::ascii)
                        .filter(uri -> uri.regionMatches(true, 0, SCHEME, 0, SCHEME.length()))
                        .toList(),
                withTag(DNS_NAME, names).map(CertificateNames::ascii).toList(),
                withTag(IP_ADDRESS, names)
                        .filter(address -> address.length == IPV4_BYTES || address.length == IPV6_BYTES)
                        .map(NetUtil::bytesToIpAddress)
                        .toList());
    }

    private static Stream<byte[]> withTag(int tag, List<Der> names) {
        return names.stream().filter(name -> name.tag() == (Der.IMPLICIT | tag)).map(Der::content);
    }

    private static String ascii(byte[] bytes) {
        return new String(bytes, StandardCharsets.US_ASCII);
    }

    public static String uriOf(ClusterId cluster, NodeId node) {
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
    public boolean matches(ClusterId cluster, NodeId node, @Nullable Address address) {
        if (!paxosUris.isEmpty()) {
            return paxosUris.contains(uriOf(cluster, node));
        }
        return address != null && namesHost(address.host());
    }

    /** Returns whether a DNS name or an IP address equals the host. */
    public boolean namesHost(String host) {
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
    public String describe(ClusterId cluster) {
        String prefix = prefixOf(cluster);
        Stream<String> names = paxosUris.isEmpty()
                ? Stream.concat(dnsNames.stream(), ipAddresses.stream())
                : paxosUris.stream().map(uri -> uri.startsWith(prefix) ? uri.substring(prefix.length()) : uri);
        String text = names.collect(Collectors.joining(", "));
        return text.isEmpty() ? "no member and no host" : FailureText.printable(text);
    }
}
