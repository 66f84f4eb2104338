package dev.odradek.broker.net;

import dev.odradek.base.measure.Histogram;
import dev.odradek.base.measure.Meter;
import dev.odradek.base.measure.Spread;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.dispatch.Answer;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Counts the requests that a node has answered, by [RequestKind]: how many, with which errors, how
/// large, and where their time went.
///
/// ```
///   received -> handler begins -> handler returns -> reply is there -> in the channel -> sent
///      REQUEST_QUEUE     LOCAL_TIME        REMOTE_TIME     RESPONSE_QUEUE   RESPONSE_SEND
/// ```
///
/// What a kind needs is made with its first request. Each event loop counts times and sizes for
/// itself; whoever reads adds them up.
///
/// Threads: any.
public final class RequestMeters {
    /// What is known of each request besides its errors. Times are in microseconds.
    public enum Value {
        /// Of the frame, without its length.
        REQUEST_BYTES,
        /// A request that has arrived waits for those before it, and for the connection to be read
        /// again.
        REQUEST_QUEUE_TIME,
        /// The handler works on the event loop.
        LOCAL_TIME,
        /// The request waits for something else: replicas, records, a disk, a coordinator, the
        /// controller.
        REMOTE_TIME,
        /// The client is held back by a quota. No part of the total: the answer leaves at once.
        THROTTLE_TIME,
        /// The answer waits for the event loop, and for the answers before it.
        RESPONSE_QUEUE_TIME,
        /// The client takes the answer.
        RESPONSE_SEND_TIME,
        /// From the last byte of the request to that of the answer.
        TOTAL_TIME;

        private static final int COUNT = values().length;
    }

    /// More than any API has.
    private static final int VERSIONS_MAX = 32;

    private static final ErrorCode[] ERRORS = ErrorCode.values();

    private final Clock clock;
    private final int loops;
    private final AtomicReferenceArray<@Nullable OfKind> kinds =
            new AtomicReferenceArray<>(RequestKind.COUNT);

    /// That of every kind of which there was no request: the most.
    private final Histogram nothing;

    /// @param loops how many event loops count
    RequestMeters(Clock clock, int loops) {
        this.clock = clock;
        this.loops = loops;
        this.nothing = new Histogram(clock, 1);
    }

    /// Counts a request that has ended.
    ///
    /// @param loop number of the event loop that calls
    void count(PendingReply done, int loop, long nowNanos) {
        int kind = done.kind();
        OfKind own = of(kind);
        own.requests(done.version()).mark(1, nowNanos);
        own.loop(loop).record(done, nowNanos);
        int whole = RequestKind.whole(kind);
        if (whole != kind) {
            of(whole).requests(done.version()).mark(1, nowNanos);
        }
    }

    /// Counts the errors in an answer, which is encoded.
    void countErrors(int kind, Answer answer, long nowNanos) {
        OfKind api = of(RequestKind.api(kind));
        if (answer.successes() > 0) {
            api.errors(ErrorCode.NONE).mark(answer.successes(), nowNanos);
        }
        int[] failures = answer.failures();
        for (int i = 0; i < failures.length; i++) {
            if (failures[i] > 0) {
                api.errors(ErrorCode.of((short) (i - 1))).mark(failures[i], nowNanos);
            }
        }
    }

    /// Requests of one kind, as somebody who reads sees them.
    public final class Seen {
        private final int kind;
        private final List<Integer> parts;
        private final String name;

        private Seen(int kind) {
            this.kind = kind;
            this.parts = RequestKind.parts(kind);
            this.name = RequestKind.name(kind);
        }

        /// What Kafka's metrics call them.
        public String name() {
            return name;
        }

        /// @param unit as in [Histogram]
        public Histogram histogram(Value value, double unit) {
            return isAnyThere()
                    ? new Histogram(
                            clock,
                            unit,
                            total -> {
                                for (int part : parts) {
                                    ifThere(part, each -> each.addTo(value, total));
                                }
                            })
                    : nothing;
        }

        private boolean isAnyThere() {
            for (int part : parts) {
                if (kinds.get(part) != null) {
                    return true;
                }
            }
            return false;
        }

        /// Shows how many there are of each version.
        public void requests(BiConsumer<Integer, Meter> visitor) {
            ifThere(kind, there -> visit(there.requests, visitor));
        }

        /// Shows how many errors the answers had.
        public void errors(BiConsumer<ErrorCode, Meter> visitor) {
            ifThere(
                    kind,
                    there -> visit(there.errors, (i, meter) -> visitor.accept(ERRORS[i], meter)));
        }
    }

    /// All kinds that come in through such listeners, whether there were any or not.
    public List<Seen> all(Set<Api.Listener> listeners) {
        return RequestKind.all(listeners).stream().map(Seen::new).toList();
    }

    private static void visit(
            AtomicReferenceArray<@Nullable Meter> meters, BiConsumer<Integer, Meter> visitor) {
        for (int i = 0; i < meters.length(); i++) {
            Meter meter = meters.get(i);
            if (meter != null) {
                visitor.accept(i, meter);
            }
        }
    }

    private void ifThere(int kind, Consumer<OfKind> reader) {
        OfKind there = kinds.get(kind);
        if (there != null) {
            reader.accept(there);
        }
    }

    private OfKind of(int kind) {
        OfKind known = kinds.get(kind);
        return known != null ? known : begin(kind);
    }

    private synchronized OfKind begin(int kind) {
        OfKind known = kinds.get(kind);
        if (known == null) {
            known = new OfKind(clock, loops);
            kinds.set(kind, known);
        }
        return known;
    }

    private static final class OfKind {
        private final Clock clock;
        private final AtomicReferenceArray<@Nullable Meter> requests =
                new AtomicReferenceArray<>(VERSIONS_MAX);
        private final AtomicReferenceArray<@Nullable Meter> errors =
                new AtomicReferenceArray<>(ERRORS.length);
        private final List<OfLoop> loops = new ArrayList<>();

        OfKind(Clock clock, int loops) {
            this.clock = clock;
            for (int i = 0; i < loops; i++) {
                this.loops.add(new OfLoop(clock.nanoTime()));
            }
        }

        Meter requests(int version) {
            return meter(requests, version);
        }

        Meter errors(ErrorCode error) {
            return meter(errors, error.ordinal());
        }

        private Meter meter(AtomicReferenceArray<@Nullable Meter> meters, int index) {
            Meter known = meters.get(index);
            if (known != null) {
                return known;
            }
            synchronized (this) {
                Meter other = meters.get(index);
                Meter meter = other != null ? other : new Meter("requests", clock);
                meters.set(index, meter);
                return meter;
            }
        }

        OfLoop loop(int number) {
            return loops.get(number);
        }

        void addTo(Value value, Spread total) {
            long nowNanos = clock.nanoTime();
            loops.forEach(loop -> loop.addTo(value, total, nowNanos));
        }
    }

    /// What one event loop has counted. Its monitor is free but when somebody reads.
    private static final class OfLoop {
        private final Spread[] values = new Spread[Value.COUNT];

        OfLoop(long nowNanos) {
            for (int i = 0; i < values.length; i++) {
                values[i] = new Spread(nowNanos);
            }
        }

        synchronized void record(PendingReply done, long nowNanos) {
            note(Value.REQUEST_BYTES, done.frameBytes(), nowNanos);
            note(Value.THROTTLE_TIME, done.throttledMs() * 1_000L, nowNanos);
            noteTime(Value.REQUEST_QUEUE_TIME, done.queuedNanos(), nowNanos);
            noteTime(Value.LOCAL_TIME, done.localNanos(), nowNanos);
            noteTime(Value.REMOTE_TIME, done.remoteNanos(), nowNanos);
            noteTime(Value.RESPONSE_QUEUE_TIME, done.heldBackNanos(), nowNanos);
            noteTime(Value.RESPONSE_SEND_TIME, nowNanos - done.writtenNanos(), nowNanos);
            noteTime(Value.TOTAL_TIME, nowNanos - done.receivedNanos(), nowNanos);
        }

        private void noteTime(Value value, long nanos, long nowNanos) {
            note(value, nanos / 1_000, nowNanos);
        }

        private void note(Value value, long amount, long nowNanos) {
            values[value.ordinal()].record(amount, nowNanos);
        }

        synchronized void addTo(Value value, Spread total, long nowNanos) {
            values[value.ordinal()].addTo(total, nowNanos);
        }
    }
}
