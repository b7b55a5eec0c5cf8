// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.spring;

import java.util.regex.Pattern;
import org.springframework.boot.actuate.endpoint.SanitizableData;
import org.springframework.boot.actuate.endpoint.SanitizingFunction;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.annotation.Bean;

/** Hides the library's secrets on Actuator's pages, also if the application shows the values of its properties. */
@ConditionalOnClass(name = "org.springframework.boot.actuate.endpoint.SanitizingFunction")
final class SecretMask {
    private static final Pattern NAME = Pattern.compile("(?i)paxos[._](secret|admin[-_.]?secret|remote[._]password)");

    /** A cluster's secret, or a command line that sets a secret. */
    private static final Pattern IN_VALUE = Pattern.compile("paxos-secret-|" + NAME.pattern() + "=");

    /** The value reveals a cluster's secret under any name, such as that of a placeholder's source. */
    @Bean
    SanitizingFunction paxosSecretMask() {
        return data -> isSecret(data) ? data.withSanitizedValue() : data;
    }

    private static boolean isSecret(SanitizableData data) {
        return NAME.matcher(data.getKey()).matches()
                || IN_VALUE.matcher(String.valueOf(data.getValue())).find();
    }
}
