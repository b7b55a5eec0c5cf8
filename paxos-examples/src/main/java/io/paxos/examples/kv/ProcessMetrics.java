// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.FileDescriptorMetrics;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Publishes the memory, threads and open files of this process, under their usual names. */
final class ProcessMetrics implements AutoCloseable {

    private static final Pattern RESIDENT_KIB = Pattern.compile("VmRSS:\\s*(\\d+) kB");

    private final JvmGcMetrics collections;

    ProcessMetrics(MeterRegistry registry, Tags tags) {
        collections = new JvmGcMetrics(tags);
        collections.bindTo(registry);
        new JvmThreadMetrics(tags).bindTo(registry);
        new FileDescriptorMetrics(tags).bindTo(registry);
        Gauge.builder("process.resident.memory.bytes", ProcessMetrics::residentBytes)
                .description("Resident memory of the process")
                .tags(tags)
                .register(registry);
    }

    /** Returns NaN except on Linux. */
    private static double residentBytes() {
        try {
            Matcher line = RESIDENT_KIB.matcher(Files.readString(Path.of("/proc/self/status")));
            return line.find() ? 1024.0 * Long.parseLong(line.group(1)) : Double.NaN;
        } catch (IOException unavailable) {
            return Double.NaN;
        }
    }

    @Override
    public void close() {
        collections.close();
    }
}
