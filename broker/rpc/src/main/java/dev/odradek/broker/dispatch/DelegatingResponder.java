package dev.odradek.broker.dispatch;

import dev.odradek.wire.codec.Message;
import java.util.List;
import java.util.function.Consumer;

/// A responder that intercepts the response, and passes everything else on to another responder.
///
/// @param <R> the response
public abstract class DelegatingResponder<R extends Message> implements Responder<R> {
    private final Responder<R> delegate;

    protected DelegatingResponder(Responder<R> delegate) {
        this.delegate = delegate;
    }

    @Override
    public void sendNothing() {
        delegate.sendNothing();
    }

    @Override
    public void closeConnection(String reason) {
        delegate.closeConnection(reason);
    }

    @Override
    public void throttle(int timeMs) {
        delegate.throttle(timeMs);
    }

    @Override
    public FrameProgress frameProgress() {
        return delegate.frameProgress();
    }

    @Override
    public void build(long entries, Runnable work) {
        delegate.build(entries, work);
    }

    @Override
    public <K> void collect(List<K> keys, Consumer<List<K>> work) {
        delegate.collect(keys, work);
    }
}
