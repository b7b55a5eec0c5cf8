// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.base.log;

import io.paxos.internal.base.PlainText;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.helpers.MessageFormatter;
import org.slf4j.spi.LocationAwareLogger;

/**
 * Creates loggers that pass each message through {@link PlainText#oneLine}, also those in a stack trace. So no call has
 * to know which of its arguments come from users. Markers and the fluent API are not supported.
 */
public final class Loggers {
    private Loggers() {}

    public static Logger of(Class<?> owner) {
        return around(LoggerFactory.getLogger(owner));
    }

    public static Logger of(String name) {
        return around(LoggerFactory.getLogger(name));
    }

    /** A proxy, because slf4j 1.7 has no base class that joins the 50 methods that log. */
    static Logger around(Logger target) {
        return (Logger) Proxy.newProxyInstance(
                Logger.class.getClassLoader(), new Class<?>[] {Logger.class}, new Filter(target));
    }

    private record Filter(Logger target) implements InvocationHandler {
        @Override
        public @Nullable Object invoke(Object proxy, Method method, @Nullable Object @Nullable [] arguments)
                throws Throwable {
            Severity severity = Severity.ofMethod(method.getName());
            if (severity == null || arguments == null) {
                try {
                    return method.invoke(target, arguments);
                } catch (InvocationTargetException failed) {
                    throw failed.getTargetException();
                }
            }
            if (severity.isEnabled(target)) {
                log(proxy, severity, (String) arguments[0], valuesOf(method, arguments));
            }
            return null;
        }

        private static @Nullable Object[] valuesOf(Method method, @Nullable Object[] arguments) {
            return method.isVarArgs() && arguments[1] instanceof Object[] many
                    ? many
                    : Arrays.copyOfRange(arguments, 1, arguments.length);
        }

        /** The name of the proxy's class lets the backend find the line that logs. */
        private void log(Object proxy, Severity severity, @Nullable String format, @Nullable Object[] values) {
            var formatted = MessageFormatter.arrayFormat(format, values);
            String line = PlainText.oneLine(String.valueOf(formatted.getMessage()));
            Throwable trace = formatted.getThrowable() == null ? null : PrintableTrace.of(formatted.getThrowable());
            if (target instanceof LocationAwareLogger located) {
                located.log(null, proxy.getClass().getName(), severity.number, line, null, trace);
            } else {
                severity.log(target, line, trace);
            }
        }
    }

    private enum Severity {
        TRACE(LocationAwareLogger.TRACE_INT),
        DEBUG(LocationAwareLogger.DEBUG_INT),
        INFO(LocationAwareLogger.INFO_INT),
        WARN(LocationAwareLogger.WARN_INT),
        ERROR(LocationAwareLogger.ERROR_INT);

        final int number;

        Severity(int number) {
            this.number = number;
        }

        static @Nullable Severity ofMethod(String name) {
            return switch (name) {
                case "trace" -> TRACE;
                case "debug" -> DEBUG;
                case "info" -> INFO;
                case "warn" -> WARN;
                case "error" -> ERROR;
                default -> null;
            };
        }

        boolean isEnabled(Logger target) {
            return switch (this) {
                case TRACE -> target.isTraceEnabled();
                case DEBUG -> target.isDebugEnabled();
                case INFO -> target.isInfoEnabled();
                case WARN -> target.isWarnEnabled();
                case ERROR -> target.isErrorEnabled();
            };
        }

        void log(Logger target, String line, @Nullable Throwable trace) {
            switch (this) {
                case TRACE -> target.trace(line, trace);
                case DEBUG -> target.debug(line, trace);
                case INFO -> target.info(line, trace);
                case WARN -> target.warn(line, trace);
                case ERROR -> target.error(line, trace);
            }
        }
    }
}
