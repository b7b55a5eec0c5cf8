// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.node;

import io.paxos.Metric;
import io.paxos.internal.base.log.Loggers;
import io.paxos.internal.facade.NodeTimings;
import io.paxos.internal.facade.TimerMetric;
import io.paxos.model.ClusterId;
import io.paxos.model.NodeId;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.management.Attribute;
import javax.management.AttributeList;
import javax.management.AttributeNotFoundException;
import javax.management.DynamicMBean;
import javax.management.InstanceAlreadyExistsException;
import javax.management.JMException;
import javax.management.MBeanAttributeInfo;
import javax.management.MBeanInfo;
import javax.management.ObjectName;
import javax.management.ReflectionException;
import org.slf4j.Logger;

/** Offers each {@link Metric} as a read-only attribute, named by its key. A timer has a count and a sum. */
public final class NodeMBean implements DynamicMBean {
    private static final Logger LOG = Loggers.of(NodeMBean.class);

    private final Supplier<List<Metric>> metrics;
    private final Map<TimerMetric, TimerTotals> timers = new EnumMap<>(TimerMetric.class);

    private record TimerTotals(LongAdder count, LongAdder nanos) {}

    private NodeMBean(Supplier<List<Metric>> metrics) {
        this.metrics = metrics;
        for (TimerMetric timer : TimerMetric.values()) {
            timers.put(timer, new TimerTotals(new LongAdder(), new LongAdder()));
        }
    }

    /** Registers the MBean of a node with the platform's server. Returns an idempotent action that removes it. */
    public static Runnable register(
            ClusterId cluster, NodeId node, Supplier<List<Metric>> metrics, Function<NodeTimings, Runnable> observe) {
        String nameText = "io.paxos:type=Node,cluster=" + cluster + ",node=" + node;
        NodeMBean bean = new NodeMBean(metrics);
        ObjectName name;
        try {
            name = new ObjectName(nameText);
            ManagementFactory.getPlatformMBeanServer().registerMBean(bean, name);
        } catch (InstanceAlreadyExistsException e) {
            throw new IllegalStateException("the MBean " + nameText + " is already registered", e);
        } catch (JMException e) {
            throw new IllegalStateException("cannot register the MBean " + nameText + ": " + e, e);
        }
        Runnable stopObserving = observe.apply(TimerMetric.observer(bean::record));
        AtomicBoolean registered = new AtomicBoolean(true);
        return () -> {
            // A second call must not remove the MBean of a restarted node, which has the same name.
            if (registered.getAndSet(false)) {
                stopObserving.run();
                unregister(name);
            }
        };
    }

    private static void unregister(ObjectName name) {
        try {
            ManagementFactory.getPlatformMBeanServer().unregisterMBean(name);
        } catch (JMException e) {
            LOG.debug("the MBean {} was already removed", name, e);
        }
    }

    private void record(TimerMetric timer, long nanos) {
        TimerTotals totals = Objects.requireNonNull(timers.get(timer));
        totals.count().increment();
        totals.nanos().add(nanos);
    }

    private Map<String, Metric> attributes() {
        List<Metric> all = new ArrayList<>(metrics.get());
        timers.forEach((timer, totals) -> {
            all.add(ScopedMetric.counter(timer.metricName() + ".count", timer.description(), totals.count()::sum)
                    .metric());
            all.add(ScopedMetric.seconds(
                            timer.metricName() + ".sum",
                            timer.description(),
                            () -> totals.nanos().sum() / 1e6)
                    .metric());
        });
        Map<String, Metric> byKey = new TreeMap<>();
        all.forEach(metric -> byKey.put(metric.key(), metric));
        return byKey;
    }

    @Override
    public MBeanInfo getMBeanInfo() {
        MBeanAttributeInfo[] attributes =
                attributes().values().stream().map(NodeMBean::describe).toArray(MBeanAttributeInfo[]::new);
        return new MBeanInfo(getClass().getName(), "The metrics of a Paxos node", attributes, null, null, null);
    }

    private static MBeanAttributeInfo describe(Metric metric) {
        String description = metric.description() + (metric.unit().isEmpty() ? "" : " (" + metric.unit() + ")");
        return new MBeanAttributeInfo(metric.key(), "double", description, true, false, false);
    }

    @Override
    public Object getAttribute(String name) throws AttributeNotFoundException {
        Metric metric = attributes().get(name);
        if (metric == null) {
            throw new AttributeNotFoundException("no metric is named " + name);
        }
        return metric.value();
    }

    @Override
    public AttributeList getAttributes(String[] names) {
        Map<String, Metric> attributes = attributes();
        AttributeList values = new AttributeList();
        for (String name : names) {
            Metric metric = attributes.get(name);
            if (metric != null) {
                values.add(new Attribute(name, metric.value()));
            }
        }
        return values;
    }

    @Override
    public void setAttribute(Attribute attribute) throws AttributeNotFoundException {
        throw new AttributeNotFoundException(attribute.getName() + " is read-only");
    }

    @Override
    public AttributeList setAttributes(AttributeList attributes) {
        return new AttributeList();
    }

    @Override
    public Object invoke(String operation, Object[] arguments, String[] signature) throws ReflectionException {
        throw new ReflectionException(new NoSuchMethodException(operation), "this MBean has no operations");
    }
}
