package shop;

import io.paxos.StateMachine;
import io.paxos.typed.*;
import java.util.*;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.json.JsonMapper;

public final class Stock {
    public record Change(String item, int count) {}
    public record Reply(boolean done, long level) {}
    public record Levels(SortedMap<String, Long> items) {}

    static Transition<Levels, Reply> apply(Levels levels, Change change) {
        long level = levels.items().getOrDefault(change.item(), 0L);
        if (level + change.count() < 0) return new Transition<>(levels, new Reply(false, level));
        var items = new TreeMap<>(levels.items());
        items.put(change.item(), level + change.count());
        return new Transition<>(new Levels(items), new Reply(true, level + change.count()));
    }

    // Jackson's settings are part of the log's format, so this mapper is not Spring's.
    static final JsonMapper JSON =
            JsonMapper.builder().enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES).build();
    static <T> Codec<T> json(Class<T> type) { return Codec.ofStreams(JSON::writeValue, in -> JSON.readValue(in, type)); }
    static final Codecs<Change, Reply, String, Long> CODECS =
            Codecs.of(json(Change.class), json(Reply.class)).withQueries(Codec.STRING, Codec.LONG);
    static StateMachine machine() {
        return ValueMachine.of(CODECS, new Levels(new TreeMap<>()), json(Levels.class), Stock::apply)
                .withValidation(Stock::check)
                .withQueries((levels, item) -> levels.items().getOrDefault(item, 0L));
    }
    static void check(Change change) {
        // An item becomes a key in the state's JSON, which cannot hold every text.
        if (change.item() == null || !change.item().matches("[\\p{L}\\p{M}\\p{N}_ -]{1,100}")) {
            throw new IllegalArgumentException("invalid item");
        }
    }
}
