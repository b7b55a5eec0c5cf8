// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.admin;

import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.internal.base.log.Loggers;
import io.paxos.transport.netty.internal.connect.FailureText;
import java.util.Objects;
import java.util.function.DoubleSupplier;
import java.util.regex.Pattern;
import org.slf4j.Logger;

/** A number that the application adds to the page, the status and the metrics. */
record ApplicationFigure(String name, String description, DoubleSupplier source) {

    private static final Pattern NAME = Pattern.compile("[a-z][a-z0-9_]*+(?:\\.[a-z0-9_]++)*+");
    private static final Logger LOG = Loggers.of(AdminServer.class);

    ApplicationFigure {
        Objects.requireNonNull(description, "description");
        Objects.requireNonNull(source, "value");
        checkArgument(
                NAME.matcher(name).matches(),
                "figure: '" + FailureText.printable(name) + "' is not a name such as orders.open");
    }

    /** Returns the name in Prometheus and in the status. */
    String key() {
        return name.replace('.', '_');
    }

    /** Returns {@code NaN} if the application throws, so that the node's own figures stay available. */
    double value() {
        try {
            return source.getAsDouble();
        } catch (RuntimeException thrown) {
            LOG.debug("the figure {} is unavailable", name, thrown);
            return Double.NaN;
        }
    }
}
