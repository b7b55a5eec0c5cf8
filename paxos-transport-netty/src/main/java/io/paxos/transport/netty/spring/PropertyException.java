// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.spring;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;

/** The start has failed. The message names the property to correct. */
final class PropertyException extends IllegalArgumentException {
    static final String ACTION = "Correct the configuration. See docs/one-log/spring-boot.md";

    private static final long serialVersionUID = 1L;

    PropertyException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }

    /** Makes Spring Boot print the message instead of a stack trace. */
    static final class Analyzer extends AbstractFailureAnalyzer<PropertyException> {
        @Override
        protected FailureAnalysis analyze(Throwable failure, PropertyException cause) {
            return new FailureAnalysis(cause.getMessage(), ACTION, cause);
        }
    }
}
