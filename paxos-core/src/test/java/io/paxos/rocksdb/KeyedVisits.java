// SPDX-License-Identifier: Apache-2.0
package io.paxos.rocksdb;

import io.paxos.model.Entry;
import io.paxos.testing.CountingSplit;
import io.paxos.typed.Codec;
import io.paxos.typed.Codecs;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/** The machine of {@link CountingSplit}, on the table of {@link Visits}. A first visit can also store a photo. */
final class KeyedVisits extends KeyedRocksStateMachine<String, Long, String, Long> {
    private final RocksTable<String, Long> visits = table("visits", Codec.STRING, Codec.LONG);
    private final RocksTable<String, byte[]> photos = table("photos", Codec.STRING, Codec.BYTES);
    private final int photoBytes;

    KeyedVisits(int photoBytes) {
        super(Codecs.of(Codec.STRING, Codec.LONG));
        this.photoBytes = photoBytes;
    }

    @Override
    protected Long transact(String guest, Entry entry) {
        long count = visits.get(guest).orElse(0L) + 1;
        visits.put(guest, count);
        if (count == 1 && photoBytes > 0) {
            byte[] photo = new byte[photoBytes];
            new SplittableRandom(guest.hashCode()).nextBytes(photo);
            photos.put(guest, photo);
        }
        return count;
    }

    @Override
    protected Long answer(String query) {
        return query.equals("?")
                ? visits.scan(null, null, Integer.MAX_VALUE).stream()
                        .mapToLong(Map.Entry::getValue)
                        .sum()
                : visits.get(query.substring(1)).orElse(0L);
    }

    @Override
    protected List<byte[]> keysOf(String guest) {
        return List.of(Codec.STRING.encode(guest));
    }

    @Override
    protected List<byte[]> keysOfQuery(String query) {
        return CountingSplit.keysOfQuery(query);
    }
}
