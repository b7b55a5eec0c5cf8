// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import java.security.Security;
import org.jspecify.annotations.Nullable;

/**
 * Shortens the JDK's cache of name lookups. By default, it keeps an address for 30 seconds and a failure for 10. A
 * member that returns under its name with another IP address would be unreachable for that long.
 */
final class NameCache {

    private static final String SECONDS = "1";

    private NameCache() {}

    /** Keeps values that the operator has set. Has no effect after the process's first lookup. */
    static void shorten() {
        shorten("networkaddress.cache.ttl", null, "sun.net.inetaddr.ttl");
        shorten("networkaddress.cache.negative.ttl", "10", "sun.net.inetaddr.negative.ttl");
    }

    /** @param systemProperty the JDK reads this property if the security property is not set */
    static void shorten(String securityProperty, @Nullable String jdkDefault, String systemProperty) {
        String current = Security.getProperty(securityProperty);
        if (current == null || current.equals(jdkDefault)) {
            Security.setProperty(securityProperty, System.getProperty(systemProperty, SECONDS));
        }
    }
}
