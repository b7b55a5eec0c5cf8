// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.interfaces;

import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/** Draws the commands of a run from its seed. Any thread may take the next one. */
final class NoteSource {
    /** The bytes of a command besides its text. */
    static final int KEY_BYTES = 16;

    private static final int TEXT_BYTES_MAX = 16 << 20;
    private static final int TEXTS_MAX = 1_024;
    private static final int AUTHORS = 1_000;

    private final List<String> keys;
    private final List<String> authors;
    private final List<String> texts;
    private final long seed;
    private final AtomicLong drawn = new AtomicLong();

    NoteSource(long seed, int keyCount, int commandBytes) {
        var random = new SplittableRandom(seed);
        this.seed = seed;
        this.keys = draw(random, keyCount, KEY_BYTES);
        this.authors = draw(random, AUTHORS, KEY_BYTES / 2);
        this.texts = draw(random, Math.min(TEXTS_MAX, TEXT_BYTES_MAX / commandBytes), commandBytes - KEY_BYTES);
    }

    private static List<String> draw(SplittableRandom random, int count, int length) {
        return Stream.generate(
                        () -> new String(random.ints(length, 'a', 'z' + 1).toArray(), 0, length))
                .limit(count)
                .toList();
    }

    List<String> keys() {
        return keys;
    }

    Note next() {
        var random = new SplittableRandom(seed + drawn.incrementAndGet());
        return noteOf(keys.get(random.nextInt(keys.size())), random);
    }

    /** Returns one note for each key. */
    Stream<Note> all() {
        var random = new SplittableRandom(seed);
        return keys.stream().map(key -> noteOf(key, random));
    }

    private Note noteOf(String key, SplittableRandom random) {
        return new Note(key, authors.get(random.nextInt(AUTHORS)), texts.get(random.nextInt(texts.size())));
    }
}
