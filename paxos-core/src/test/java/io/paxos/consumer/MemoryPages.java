// SPDX-License-Identifier: Apache-2.0
package io.paxos.consumer;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.paxos.model.Entry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntConsumer;

/** A store that keeps the commands as texts, and the positions in their text form. */
final class MemoryPages implements PageStore {
    volatile IntConsumer beforeCommit = group -> {};
    volatile IntConsumer afterCommit = group -> {};

    private final Map<Integer, String> positions = new HashMap<>();
    private final Map<Integer, List<String>> texts = new HashMap<>();

    @Override
    public synchronized Optional<ConsumerPosition> position(int group) {
        return Optional.ofNullable(positions.get(group)).map(ConsumerPosition::parse);
    }

    @Override
    public void store(int group, List<Entry> entries, Optional<ConsumerPosition> previous, ConsumerPosition next) {
        beforeCommit.accept(group);
        synchronized (this) {
            if (!position(group).equals(previous)) {
                throw new IllegalStateException("another consumer has moved the position");
            }
            setPosition(group, next);
            List<String> stored = texts.computeIfAbsent(group, each -> new ArrayList<>());
            entries.forEach(entry -> stored.add(new String(entry.command(), UTF_8)));
        }
        afterCommit.accept(group);
    }

    synchronized void setPosition(int group, ConsumerPosition position) {
        positions.put(group, position.toString());
    }

    synchronized List<String> texts(int group) {
        return List.copyOf(texts.getOrDefault(group, List.of()));
    }
}
