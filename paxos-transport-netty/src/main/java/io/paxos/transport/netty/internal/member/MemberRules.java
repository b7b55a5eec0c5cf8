// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.member;

import io.paxos.model.ClusterId;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.CredentialSource;
import io.paxos.transport.netty.internal.connect.Address;
import io.paxos.transport.netty.internal.connect.FailureText;
import io.paxos.transport.netty.internal.tls.CaTrust;
import io.paxos.transport.netty.internal.tls.CertificateNames;
import io.paxos.transport.netty.internal.tls.CertificateRules;
import io.paxos.transport.netty.internal.tls.TlsCredentials;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.EnumMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Predicts why a member with the same CA file would refuse this node's certificate.
 *
 * @param address this node's entry in the peer list, or null if it has none
 */
public record MemberRules(
        ClusterId cluster, NodeId node, @Nullable Address address) implements CertificateRules {

    @Override
    public Map<Defect, String> defectsOf(TlsCredentials candidate, TlsCredentials current) {
        CredentialSource source = candidate.source();
        Map<Defect, String> defects = new EnumMap<>(Defect.class);
        try {
            CertificateNames names = CertificateNames.of(candidate.certificate());
            if (!mayNameThisNode(names)) {
                defects.put(
                        Defect.NAME,
                        source.certificateName() + " names " + names.describe(cluster) + ", not "
                                + CertificateNames.uriOf(cluster, node));
            }
            X509Certificate[] chain = candidate.chain().toArray(X509Certificate[]::new);
            candidate.trust().checkServerTrusted(chain, CaTrust.AUTH_TYPE);
            candidate.trust().checkClientTrusted(chain, CaTrust.AUTH_TYPE);
        } catch (CertificateException invalid) {
            defects.put(
                    Defect.CA_OR_USAGE,
                    source.certificateName() + ", checked against " + source.casName() + ": "
                            + FailureText.of(invalid));
        }
        return defects;
    }

    /**
     * Returns whether peers may accept these names for this node. Without its own entry in the peer list, the node does
     * not know which host its peers expect. Any host name or IP address then passes.
     */
    private boolean mayNameThisNode(CertificateNames names) {
        if (address == null && names.paxosUris().isEmpty()) {
            return !names.dnsNames().isEmpty() || !names.ipAddresses().isEmpty();
        }
        return names.matches(cluster, node, address);
    }
}
