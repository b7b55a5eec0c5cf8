// SPDX-License-Identifier: Apache-2.0
package io.paxos.typed;

import io.paxos.model.Entry;
import java.util.Objects;
import java.util.concurrent.Flow;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Decodes entries for a typed subscriber. The publisher orders all signals, so the fields need no lock. */
final class DecodingSubscriber<C> implements Flow.Subscriber<Entry> {

    private final Flow.Subscriber<? super TypedEntry<C>> target;
    private final Function<Entry, TypedEntry<C>> decoder;
    private Flow.@Nullable Subscription subscription;
    private boolean hasEnded;

    DecodingSubscriber(Flow.Subscriber<? super TypedEntry<C>> target, Function<Entry, TypedEntry<C>> decoder) {
        this.target = Objects.requireNonNull(target, "subscriber");
        this.decoder = decoder;
    }

    @Override
    public void onSubscribe(Flow.Subscription started) {
        subscription = started;
        target.onSubscribe(started);
    }

    @Override
    public void onNext(Entry entry) {
        if (hasEnded) {
            return; // A publisher may still signal after a cancellation.
        }
        TypedEntry<C> decoded;
        try {
            decoded = decoder.apply(entry);
        } catch (Throwable thrown) { // Errors too, or the subscription would end without a signal.
            Objects.requireNonNull(subscription).cancel();
            onError(thrown);
            return;
        }
        target.onNext(decoded);
    }

    @Override
    public void onError(Throwable failure) {
        if (!hasEnded) {
            hasEnded = true;
            target.onError(failure);
        }
    }

    @Override
    public void onComplete() {
        if (!hasEnded) {
            hasEnded = true;
            target.onComplete();
        }
    }
}
