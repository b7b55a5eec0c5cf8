// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.spring;

import java.util.Map;
import java.util.function.Supplier;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;

/** Gives Spring Boot 3 and 4 a health indicator. Their classes have different packages, and each may be missing. */
final class HealthBeans {
    static final String BOOT_4 = "org.springframework.boot.health.contributor.HealthIndicator";
    static final String BOOT_3 = "org.springframework.boot.actuate.health.HealthIndicator";

    /** @param status UP, OUT_OF_SERVICE, DOWN or UNKNOWN */
    record Verdict(String status, Map<String, ?> details) {}

    private HealthBeans() {}

    static final class Boot4 {
        private Boot4() {}

        static HealthIndicator indicatorOf(Supplier<Verdict> check) {
            return () -> {
                Verdict verdict = check.get();
                return Health.status(verdict.status)
                        .withDetails(verdict.details)
                        .build();
            };
        }
    }

    static final class Boot3 {
        private Boot3() {}

        static org.springframework.boot.actuate.health.HealthIndicator indicatorOf(Supplier<Verdict> check) {
            return () -> {
                Verdict verdict = check.get();
                return org.springframework.boot.actuate.health.Health.status(verdict.status)
                        .withDetails(verdict.details)
                        .build();
            };
        }
    }
}
