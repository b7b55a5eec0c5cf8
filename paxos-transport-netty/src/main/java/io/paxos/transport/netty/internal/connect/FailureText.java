// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.connect;

import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.NotSslRecordException;
import io.paxos.internal.base.PlainText;
import io.paxos.internal.base.jvm.PrivilegedPortException;
import java.io.IOException;
import java.net.BindException;
import java.net.UnknownHostException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.UnresolvedAddressException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertPathValidatorException.BasicReason;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** Describes failures of sockets, TLS and certificate files in one line for operators. */
public final class FailureText {
    private static final int LENGTH_MAX = 400;
    private static final int CAUSES_MAX = 16;

    /** Newer JDKs put the name of the TLS alert before the reason. The log lines must be the same on every JDK. */
    private static final Pattern ALERT_PREFIX = Pattern.compile("^\\([a-z_]+\\) ");

    /** Epoll puts the system call before the reason. The log lines must be the same as with NIO. */
    private static final Pattern NATIVE_PREFIX =
            Pattern.compile("^\\w+\\(\\.\\.\\) failed( with error\\(-?\\d+\\))?: ");

    private FailureText() {}

    /** Returns the reason of a failure, such as "unknown host". The caller adds the address or file name. */
    public static String of(Throwable failure) {
        Throwable cause = failure;
        for (int depth = 0; cause != null && depth < CAUSES_MAX; depth++) {
            String reason = wellKnown(cause);
            if (reason != null) {
                return reason;
            }
            cause = cause.getCause();
        }
        Throwable unwrapped = unwrap(failure);
        String message = unwrapped.getMessage();
        if (message != null && unwrapped instanceof SSLException) {
            message = ALERT_PREFIX.matcher(message).replaceFirst("");
        }
        if (message != null && unwrapped instanceof IOException) {
            message = NATIVE_PREFIX.matcher(message).replaceFirst("");
        }
        return printable(message == null || message.isBlank() ? unwrapped.toString() : message);
    }

    private static @Nullable String wellKnown(Throwable failure) {
        if (failure instanceof UnknownHostException || failure instanceof UnresolvedAddressException) {
            return "unknown host";
        }
        if (failure instanceof NoSuchFileException) {
            return "no such file";
        }
        if (failure instanceof AccessDeniedException) {
            return "permission denied";
        }
        if (failure instanceof NotSslRecordException) {
            return "the other end does not use TLS";
        }
        if (failure instanceof CertPathBuilderException) {
            return "the certificate is not signed by a trusted CA";
        }
        if (failure instanceof CertPathValidatorException invalid && invalid.getReason() == BasicReason.EXPIRED) {
            return "the certificate has expired";
        }
        if (failure instanceof CertPathValidatorException invalid && invalid.getReason() == BasicReason.NOT_YET_VALID) {
            return "the certificate is not valid yet";
        }
        return failure instanceof ClosedChannelException ? "the connection was closed" : null;
    }

    /** Describes a failed bind. The cause is a {@link BindException} with epoll too, because callers check for it. */
    public static IOException bindFailure(Address address, Throwable failure) {
        String reason = of(failure);
        boolean isNative =
                NATIVE_PREFIX.matcher(String.valueOf(failure.getMessage())).find();
        return new IOException(
                "cannot bind " + address + ": " + reason,
                PrivilegedPortException.classify(
                        address.port(), isNative ? new BindException(reason).initCause(failure) : failure));
    }

    /** Returns the exception that a decoder threw, without Netty's wrapper. */
    public static Throwable unwrap(Throwable failure) {
        Throwable cause = failure.getCause();
        return failure instanceof DecoderException && cause != null ? cause : failure;
    }

    /** Shortens text from another process and replaces its control characters, so that it cannot forge log lines. */
    public static String printable(String text) {
        String shortened = text.length() > LENGTH_MAX ? text.substring(0, LENGTH_MAX) + "..." : text;
        return PlainText.oneLine(shortened);
    }
}
