// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.tls;

import java.util.Map;

/** Predicts why the other ends of one port would refuse a certificate that is within its dates. */
@FunctionalInterface
public interface CertificateRules {

    /** The kinds of reason for a refusal. */
    enum Defect {
        DATES,
        CA_OR_USAGE,
        NAME
    }

    /**
     * Returns a text for each defect. The text names the file.
     *
     * @param current the credentials in use, which may be the candidate itself
     */
    Map<Defect, String> defectsOf(TlsCredentials candidate, TlsCredentials current);
}
