// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;

/** Records the signals of a publisher. It requests nothing by itself. */
public final class RecordingSubscriber<T> implements Flow.Subscriber<T> {
    private final Function<T, ?> view;
    private final Queue<Object> signals = new ConcurrentLinkedQueue<>();
    private final AtomicInteger depth = new AtomicInteger();
    private final AtomicInteger depthMax = new AtomicInteger();
    private volatile Flow.Subscription subscription;
    private volatile Consumer<Flow.Subscription> afterSignal = unused -> {};

    /** Creates a subscriber that records this view of each item. */
    public RecordingSubscriber(Function<T, ?> view) {
        this.view = view;
    }

    /** Sets an action that runs inside each later signal. */
    public void inEachSignal(Consumer<Flow.Subscription> action) {
        afterSignal = action;
    }

    public Flow.Subscription subscription() {
        return subscription;
    }

    /** Returns the views of the items and the failures, in the order of their signals. */
    public List<Object> signals() {
        return List.copyOf(signals);
    }

    /** Returns the highest number of signals that were in progress at the same time. */
    public int depthMax() {
        return depthMax.get();
    }

    @Override
    public void onSubscribe(Flow.Subscription started) {
        subscription = started;
        runAction();
    }

    @Override
    public void onNext(T item) {
        signals.add(view.apply(item));
        runAction();
    }

    @Override
    public void onError(Throwable failure) {
        signals.add(failure);
        runAction();
    }

    @Override
    public void onComplete() {
        signals.add("complete");
    }

    private void runAction() {
        depthMax.accumulateAndGet(depth.incrementAndGet(), Math::max);
        try {
            afterSignal.accept(subscription);
        } finally {
            depth.decrementAndGet();
        }
    }
}
