package dev.odradek.broker.liveness;

import dev.odradek.wire.message.FetchResponse;
import java.util.Arrays;

/// Passes each event on to the observers that have been added. Thread-safe.
public final class FetchObservers implements FetchObserver {
    // An array, so that an event allocates no iterator.
    private volatile FetchObserver[] observers = {};

    public synchronized void add(FetchObserver observer) {
        FetchObserver[] more = Arrays.copyOf(observers, observers.length + 1);
        more[more.length - 1] = observer;
        observers = more;
    }

    @Override
    public void onFetchSent(int leaderId, int waitMs) {
        for (FetchObserver observer : observers) {
            observer.onFetchSent(leaderId, waitMs);
        }
    }

    @Override
    public void onFetchResponse(int leaderId, int waitMs, long elapsedMs, FetchResponse response) {
        for (FetchObserver observer : observers) {
            observer.onFetchResponse(leaderId, waitMs, elapsedMs, response);
        }
    }

    @Override
    public void onFollowerFetch(int followerId) {
        for (FetchObserver observer : observers) {
            observer.onFollowerFetch(followerId);
        }
    }

    @Override
    public void onFollowerResponse(int followerId) {
        for (FetchObserver observer : observers) {
            observer.onFollowerResponse(followerId);
        }
    }
}
