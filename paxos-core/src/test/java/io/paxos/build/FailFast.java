// SPDX-License-Identifier: Apache-2.0
package io.paxos.build;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;

/**
 * Skips the remaining Jupiter tests in all JVMs of a build, once one test has failed. The running tests finish, so they
 * still stop their servers and unmount their disks. Surefire's {@code skipAfterFailureCount} has no effect on Jupiter.
 *
 * <p>It is registered as a listener, which writes a marker file, and as a condition, which looks for that file.
 */
public final class FailFast implements TestExecutionListener, ExecutionCondition {

    static final String ENABLED = "paxos.failFast.enabled";

    /** Names a file that no earlier build has used. */
    static final String MARKER = "paxos.failFast.marker";

    static final String REASON = "an earlier test has failed";

    private volatile Optional<Path> marker = Optional.empty();

    @Override
    public void testPlanExecutionStarted(TestPlan plan) {
        marker = markerOf(plan.getConfigurationParameters()::get);
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        if (result.getStatus() == TestExecutionResult.Status.FAILED && marker.isPresent()) {
            try {
                Files.writeString(marker.get(), test.getUniqueId());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    @Override
    public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
        return markerOf(context::getConfigurationParameter)
                        .filter(Files::exists)
                        .isPresent()
                ? ConditionEvaluationResult.disabled(REASON)
                : ConditionEvaluationResult.enabled("no test has failed");
    }

    private static Optional<Path> markerOf(Function<String, Optional<String>> configuration) {
        return configuration
                .apply(ENABLED)
                .filter(Boolean::parseBoolean)
                .flatMap(enabled -> configuration.apply(MARKER))
                .map(Path::of);
    }
}
