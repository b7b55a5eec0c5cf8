// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.base;

import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Names the settings that have made a builder fail, so that a framework can name its own properties for them. */
public final class InvalidSettingException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    private final String[] settings;

    /** @param settings the names of builder methods */
    public InvalidSettingException(String message, @Nullable Throwable cause, String... settings) {
        super(message, cause);
        this.settings = settings.clone();
    }

    /** Runs a step that depends on one setting, and adds that setting to its {@link IllegalArgumentException}. */
    public static <T> T checking(String setting, Supplier<T> step) {
        try {
            return step.get();
        } catch (IllegalArgumentException wrong) {
            var named = new InvalidSettingException(String.valueOf(wrong.getMessage()), wrong.getCause(), setting);
            named.setStackTrace(wrong.getStackTrace());
            throw named;
        }
    }

    public List<String> settings() {
        return List.of(settings);
    }
}
