// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.admin;

import io.paxos.Metric;
import io.paxos.PaxosNode;
import io.paxos.internal.base.PlainText;
import io.paxos.internal.facade.TimerMetric;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Writes the reply to {@code /metrics}. The node's metrics get the names and labels that Micrometer gives them. */
final class PrometheusText {

    /** The bound of a bucket comes last. */
    private static final Comparator<String> LABEL_ORDER =
            Comparator.<String, Boolean>comparing("le"::equals).thenComparing(Comparator.naturalOrder());

    private static final Pattern NOT_IN_NAME = Pattern.compile("\\W");

    private final StringBuilder text = new StringBuilder();
    private final Map<String, String> nodeLabels;

    private PrometheusText(Map<String, String> nodeLabels) {
        this.nodeLabels = nodeLabels;
    }

    /** @param attached null while the node starts */
    static String of(@Nullable AdminSubject attached, AdminSettings settings) {
        Supplier<String> ofApplication = settings.metrics();
        if (attached == null) {
            return ofApplication != null ? ofApplication.get() : "paxos_live 1\npaxos_ready 0\n";
        }
        PaxosNode node = attached.node();
        PrometheusText out = new PrometheusText(
                Map.of("cluster", node.cluster().name(), "node", node.node().toString()));
        for (ApplicationFigure figure : settings.figures()) {
            out.family(figure.key(), "gauge", figure.description());
            out.sample(figure.key(), Map.of(), figure.value());
        }
        if (ofApplication != null) {
            return out.text + ofApplication.get();
        }
        out.writeMetrics(attached.server().metrics().all());
        for (TimerMetric timer : TimerMetric.values()) {
            out.writeHistogram(timer, attached.timers());
        }
        return out.text.toString();
    }

    /** The format requires that the samples of one name are consecutive. */
    private void writeMetrics(List<Metric> metrics) {
        metrics.stream()
                .collect(Collectors.groupingBy(PrometheusText::nameOf, TreeMap::new, Collectors.toList()))
                .forEach((name, samples) -> {
                    family(
                            name,
                            samples.get(0).isCounter() ? "counter" : "gauge",
                            samples.get(0).description());
                    samples.forEach(metric -> sample(name, metric.tags(), metric.value()));
                });
    }

    private static String nameOf(Metric metric) {
        String name = NOT_IN_NAME.matcher(metric.name()).replaceAll("_");
        String suffix = metric.isCounter() ? "total" : metric.unit();
        return name.endsWith(suffix) ? name : name + "_" + suffix;
    }

    private void writeHistogram(TimerMetric timer, TimerHistograms histograms) {
        String name = timer.metricName().replace('.', '_') + "_seconds";
        List<Duration> bounds = TimerMetric.buckets();
        long[] counts = histograms.cumulativeCounts(timer);
        family(name, "histogram", timer.description());
        for (int i = 0; i < counts.length; i++) {
            String bound = i < bounds.size() ? Double.toString(bounds.get(i).toNanos() / 1e9) : "+Inf";
            sample(name + "_bucket", Map.of("le", bound), (double) counts[i]);
        }
        sample(name + "_count", Map.of(), (double) counts[bounds.size()]);
        sample(name + "_sum", Map.of(), histograms.sumSeconds(timer));
    }

    private void family(String name, String type, String description) {
        String help = PlainText.oneLine(description.replace("\\", "\\\\"));
        text.append("# HELP ").append(name).append(' ').append(help).append('\n');
        text.append("# TYPE ").append(name).append(' ').append(type).append('\n');
    }

    /** The name of a table can contain quotes and backslashes. */
    private static String escape(String labelValue) {
        return labelValue.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n");
    }

    private void sample(String name, Map<String, String> tags, double value) {
        Map<String, String> labels = new TreeMap<>(LABEL_ORDER);
        labels.putAll(nodeLabels);
        labels.putAll(tags);
        StringJoiner list = new StringJoiner(",", "{", "} ");
        labels.forEach((label, labelValue) -> list.add(label + "=\"" + escape(labelValue) + "\""));
        String number = Double.isInfinite(value) ? (value > 0 ? "+Inf" : "-Inf") : Double.toString(value);
        text.append(name).append(list).append(number).append('\n');
    }
}
