// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime.report;

import io.paxos.internal.base.health.MonitoredTask;
import io.paxos.internal.base.health.TaskHealth;
import io.paxos.internal.base.log.Loggers;
import io.paxos.internal.node.runtime.NodeThreads;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;

/** Passes measurements to the application's observers without allocating. Thread-safe. */
public final class TimingObservers {

    private static final Logger LOG = Loggers.of(TimingObservers.class);

    /** The kinds of measurement. The API describes their namesakes. */
    public enum Measurement {
        FORCED,
        CHOSEN,
        APPLIED,
        SNAPSHOT_WRITTEN,
        ANSWERED,
        STATUS
    }

    /** Receives measurements on any thread of the node. */
    public interface Observer {

        /** Receives a duration, with the number of commands or bytes that it covers. */
        void measured(Measurement measurement, long nanos, long amount);
    }

    private final String node;
    private final TaskHealth tasks;
    private volatile List<Observer> observers = List.of();

    public TimingObservers(String node, TaskHealth tasks) {
        this.tasks = tasks;
        this.node = node;
    }

    /** Adds an observer, and returns an action that removes it. */
    public synchronized Runnable add(Observer observer) {
        List<Observer> next = new ArrayList<>(observers);
        next.add(observer);
        tasks.onSuccess(MonitoredTask.OBSERVER);
        observers = next;
        return () -> remove(observer);
    }

    @SuppressWarnings("ReferenceEquality") // Equal observers are separate registrations.
    private synchronized boolean remove(Observer observer) {
        List<Observer> next = new ArrayList<>(observers);
        boolean removed = next.removeIf(each -> each == observer);
        observers = next;
        return removed;
    }

    public boolean isActive() {
        return !observers.isEmpty();
    }

    public void report(Measurement measurement, long nanos, long amount) {
        List<Observer> current = observers;
        for (int i = 0; i < current.size(); i++) {
            try {
                current.get(i).measured(measurement, nanos, amount);
            } catch (OutOfMemoryError fatal) {
                throw fatal;
            } catch (Throwable thrown) {
                if (remove(current.get(i))) {
                    tasks.onFailure(MonitoredTask.OBSERVER, thrown);
                    LOG.warn("{}: a timing observer failed and was removed: {}", node, thrown.toString(), thrown);
                }
            }
            NodeThreads.clearInterrupt(); // An interrupt would close the next file channel that this thread uses.
        }
    }
}
