// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.property;

import io.paxos.internal.simulation.trace.TraceEvent;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Passes each event to the properties that watch its kind, and keeps the first violation. Not thread-safe. */
@SuppressWarnings("EnumOrdinal") // indexes a private array
public final class Judges {

    /**
     * A property that did not hold.
     *
     * @param property its name
     * @param explanation the facts that violate it
     * @param atMicros the virtual time of the violation
     */
    public record Violation(String property, String explanation, long atMicros) {
        @Override
        public String toString() {
            return property + " at " + atMicros / 1000 + " ms: " + explanation;
        }
    }

    private final List<Property> properties;
    private final Property[][] byKind = new Property[TraceEvent.Kind.values().length][];
    private @Nullable Violation firstViolation;

    /** Creates the dispatcher for one run. The properties receive each event in list order. */
    public Judges(List<Property> properties) {
        this.properties = List.copyOf(properties);
        for (TraceEvent.Kind kind : TraceEvent.Kind.values()) {
            List<Property> watchers = properties.stream()
                    .filter(property -> property.watches().contains(kind))
                    .toList();
            byKind[kind.ordinal()] = watchers.toArray(Property[]::new);
        }
    }

    /** Passes an event to the properties that watch it. */
    public void observe(TraceEvent event) {
        for (Property property : byKind[event.kind().ordinal()]) {
            String explanation = property.observe(event);
            if (explanation != null && firstViolation == null) {
                firstViolation = new Violation(property.name(), explanation, event.atMicros());
            }
        }
    }

    /** Returns whether any property watches this kind. */
    public boolean watch(TraceEvent.Kind kind) {
        return byKind[kind.ordinal()].length > 0;
    }

    /** Records a violation from another source, such as the final linearizability check. */
    public void report(Violation violation) {
        if (firstViolation == null) {
            firstViolation = violation;
        }
    }

    /** Returns the first violation, or null. */
    public @Nullable Violation violation() {
        return firstViolation;
    }

    public List<Property> properties() {
        return properties;
    }
}
