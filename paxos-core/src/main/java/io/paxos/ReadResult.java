// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import io.paxos.internal.model.BytesPreview;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The result of a read.
 *
 * @param value the value that the read function or query returned
 * @param slot the last slot that was applied when the read ran. A read at {@link ReadLevel#atLeast(long)} with this
 *     slot sees the same or a newer state, on any node
 * @param age an <em>estimate</em> of staleness: the time since a leader with a quorum last reported no newer slot. It
 *     ignores network delay, and a leader may have been replaced without knowing it. Zero for {@code LINEARIZABLE} and
 *     {@code LEASED}. Empty before the first such report
 * @param <R> the type of the value
 */
public record ReadResult<R extends @Nullable Object>(R value, long slot, Optional<Duration> age) {

    @Override
    public String toString() {
        String valueText = value instanceof byte[] bytes ? BytesPreview.of(bytes) : String.valueOf(value);
        return "ReadResult[value=" + valueText + ", slot=" + slot + ", age=" + age + "]";
    }
}
