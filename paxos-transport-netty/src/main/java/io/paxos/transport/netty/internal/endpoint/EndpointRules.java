// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.endpoint;

import io.paxos.transport.netty.internal.connect.FailureText;
import io.paxos.transport.netty.internal.tls.CertificateNames;
import io.paxos.transport.netty.internal.tls.CertificateRules;
import io.paxos.transport.netty.internal.tls.TlsCredentials;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Predicts why clients would refuse the certificate of an endpoint.
 *
 * <p>The endpoint does not know by which name its clients reach it. If the current certificate names the endpoint's own
 * host, a new one must name it too. Otherwise a new one must name that host, or any host of the current certificate.
 *
 * @param ownHost the host that the endpoint advertises, or null if that is a wildcard address
 */
record EndpointRules(@Nullable String ownHost) implements CertificateRules {
    private static final String SERVER_AUTH = "1.3.6.1.5.5.7.3.1";
    private static final String ANY_USAGE = "2.5.29.37.0";
    private static final int DIGITAL_SIGNATURE = 0;

    @Override
    public Map<Defect, String> defectsOf(TlsCredentials candidate, TlsCredentials current) {
        String file = candidate.source().certificateName();
        Map<Defect, String> defects = new EnumMap<>(Defect.class);
        try {
            if (!allowsServers(candidate.certificate())) {
                defects.put(Defect.CA_OR_USAGE, file + " lacks the key usage serverAuth or digitalSignature");
            }
            CertificateNames names = CertificateNames.of(candidate.certificate());
            List<String> expected = expectedHosts(CertificateNames.of(current.certificate()));
            if (!expected.isEmpty() && expected.stream().noneMatch(host -> covers(names, host))) {
                defects.put(
                        Defect.NAME,
                        file + " does not name " + FailureText.printable(String.join(" or ", expected))
                                + "; to change the names, restart the endpoint");
            }
        } catch (CertificateParsingException malformed) {
            defects.put(Defect.CA_OR_USAGE, file + ": " + FailureText.of(malformed));
        }
        return defects;
    }

    /** Returns whether clients that connect to the endpoint's own host will refuse the certificate. */
    boolean missesOwnHost(X509Certificate certificate) {
        if (ownHost == null) {
            return false;
        }
        try {
            CertificateNames names = CertificateNames.of(certificate);
            // Without DNS names, the JDK compares the common name.
            boolean byCommonName = names.dnsNames().isEmpty()
                    && (certificate.getSubjectX500Principal().getName() + ",").contains("CN=" + ownHost + ",");
            return !byCommonName && !covers(names, ownHost);
        } catch (CertificateParsingException malformed) {
            return true;
        }
    }

    private static boolean allowsServers(X509Certificate certificate) throws CertificateParsingException {
        List<String> purposes = certificate.getExtendedKeyUsage();
        boolean[] usages = certificate.getKeyUsage();
        return (purposes == null || purposes.contains(SERVER_AUTH) || purposes.contains(ANY_USAGE))
                && (usages == null || usages[DIGITAL_SIGNATURE]);
    }

    private List<String> expectedHosts(CertificateNames current) {
        if (ownHost != null && covers(current, ownHost)) {
            return List.of(ownHost);
        }
        List<String> hosts = Stream.concat(current.dnsNames().stream(), current.ipAddresses().stream())
                .toList();
        return hosts.isEmpty()
                ? hosts
                : Stream.concat(Stream.ofNullable(ownHost), hosts.stream()).toList();
    }

    /** Unlike members, clients accept a wildcard for the first label of a name. */
    private static boolean covers(CertificateNames names, String host) {
        int dot = host.indexOf('.');
        return names.namesHost(host) || (dot > 0 && names.namesHost("*" + host.substring(dot)));
    }
}
