// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.connect;

import java.util.regex.Pattern;

/**
 * Recognizes the variables that Kubernetes gives a pod for each Service of its namespace. They can look like settings:
 * a Service named {@code paxos-admin} causes {@code PAXOS_ADMIN_PORT=tcp://10.96.0.7:8001}.
 */
public final class ServiceLinks {
    private static final Pattern NAME_AND_VALUE = Pattern.compile(
            "\\w+_(PORT=(tcp|udp|sctp)://|SERVICE_(HOST|PORT\\w*)=|PORT_\\d+_(TCP|UDP|SCTP)(_PROTO|_PORT|_ADDR)?=)");

    private ServiceLinks() {}

    public static boolean isLink(String variable, String value) {
        return NAME_AND_VALUE.matcher(variable + "=" + value).lookingAt();
    }
}
