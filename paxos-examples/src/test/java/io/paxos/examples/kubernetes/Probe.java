// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kubernetes;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** One HTTP probe of one run of a container, with the period, the timeout and the threshold of its manifest. */
final class Probe {
    private final JsonNode spec;

    /** Null if the pod has no such probe, which counts as passed. */
    private final @Nullable URI target;

    private long dueNanos = System.nanoTime();
    private int failures;
    private boolean hasPassed;

    Probe(JsonNode spec, String address, PodInputs inputs) {
        this.spec = spec;
        this.target = spec.isMissingNode()
                ? null
                : URI.create("http://" + address + ":" + inputs.portOf(spec.at("/httpGet/port"))
                        + spec.at("/httpGet/path").asString());
    }

    void runIfDue() {
        if (target != null && System.nanoTime() - dueNanos >= 0) {
            dueNanos = System.nanoTime()
                    + TimeUnit.SECONDS.toNanos(spec.path("periodSeconds").asInt());
            failures = answers(target) ? 0 : failures + 1;
            hasPassed |= failures == 0;
        }
    }

    boolean isUp() {
        return target == null || (hasPassed && !hasFailed());
    }

    boolean hasFailed() {
        return target != null && failures >= spec.path("failureThreshold").asInt();
    }

    private boolean answers(URI page) {
        try {
            var connection = (HttpURLConnection) page.toURL().openConnection(Proxy.NO_PROXY);
            connection.setConnectTimeout(1_000 * spec.path("timeoutSeconds").asInt());
            connection.setReadTimeout(connection.getConnectTimeout());
            connection.setRequestProperty("Connection", "close");
            int code = connection.getResponseCode();
            connection.disconnect();
            return code == 200;
        } catch (IOException noAnswer) {
            return false;
        }
    }
}
