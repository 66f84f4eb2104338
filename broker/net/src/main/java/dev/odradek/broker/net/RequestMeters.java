package dev.odradek.broker.net;

import dev.odradek.base.measure.Histogram;
import dev.odradek.base.measure.HistogramBuckets;
import dev.odradek.base.measure.Meter;
import dev.odradek.base.measure.MetricSource;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.dispatch.OutgoingResponse;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The metrics of completed requests, by [RequestKind]: rates, errors, sizes, and the time spent in
/// each phase.
///
/// ```
///   received -> handler starts -> handler returns -> response ready -> in the channel -> sent
///      REQUEST_QUEUE     LOCAL_TIME        REMOTE_TIME     RESPONSE_QUEUE   RESPONSE_SEND
/// ```
///
/// The metrics of a kind are allocated with its first request. Each event loop records times and
/// sizes separately, and readers add them up.
///
/// Thread-safe.
public final class RequestMeters {
    /// The values recorded for each request, besides its errors. Times are in microseconds.
    public enum Value {
        /// The size of the frame, excluding its length prefix.
        REQUEST_BYTES,
        /// The time that a received request waits for earlier appends and for its event loop.
        REQUEST_QUEUE_TIME,
        /// The time that the handler runs on the event loop.
        LOCAL_TIME,
        /// The time that the request waits for replicas, records, a disk, a coordinator or the
        /// controller.
        REMOTE_TIME,
        /// The time for which a quota throttles the client. Not part of the total, because the
        /// response is sent immediately.
        THROTTLE_TIME,
        /// The time that the response waits for the event loop and for earlier responses.
        RESPONSE_QUEUE_TIME,
        /// The time that it takes to send the response to the client.
        RESPONSE_SEND_TIME,
        /// The time from the last byte of the request to the last byte of the response.
        TOTAL_TIME;

        private static final int COUNT = values().length;
    }

    /// An upper bound: every version of every API is below this value.
    private static final int MAX_VERSIONS = 32;

    private static final ErrorCode[] ERRORS = ErrorCode.values();

    private final Clock clock;
    private final int loops;
    private final AtomicReferenceArray<@Nullable KindMeters> kinds =
            new AtomicReferenceArray<>(RequestKind.COUNT);

    /// The empty histogram shared by all kinds that have had no request, which is most of them.
    private final Histogram emptyHistogram;

    /// @param loops the number of event loops
    RequestMeters(Clock clock, int loops) {
        this.clock = clock;
        this.loops = loops;
        this.emptyHistogram = new Histogram(clock, 1);
    }

    /// Records a completed request.
    ///
    /// @param loop the index of the calling event loop
    void count(MeteredRequest completed, RequestContext context, int loop, long nowNanos) {
        int kind = completed.kind();
        KindMeters kindMeters = of(kind);
        kindMeters.count(completed, context, nowNanos);
        kindMeters.loop(loop).record(completed, nowNanos);
        int parent = RequestKind.parent(kind);
        if (parent != kind) {
            of(parent).count(completed, context, nowNanos);
        }
    }

    /// Counts the errors in a response that has been encoded.
    void countErrors(int kind, OutgoingResponse response, long nowNanos) {
        KindMeters api = of(RequestKind.api(kind));
        if (response.successes() > 0) {
            api.errors(ErrorCode.NONE).mark(response.successes(), nowNanos);
        }
        int[] failures = response.failures();
        for (int i = 0; i < failures.length; i++) {
            if (failures[i] > 0) {
                api.errors(ErrorCode.of((short) (i - 1))).mark(failures[i], nowNanos);
            }
        }
    }

    /// A read-only view of the metrics of one request kind.
    public final class KindView {
        private final int kind;
        private final List<Integer> parts;
        private final String name;

        private KindView(int kind) {
            this.kind = kind;
            this.parts = RequestKind.parts(kind);
            this.name = RequestKind.name(kind);
        }

        /// Returns the name of the kind in Kafka's metrics.
        public String name() {
            return name;
        }

        /// @param unit the number of recorded units per reported unit, such as 1000 to report
        ///   microseconds as milliseconds
        public Histogram histogram(Value value, double unit) {
            return hasRequests()
                    ? new Histogram(
                            clock,
                            unit,
                            total -> {
                                for (int part : parts) {
                                    ifPresent(part, each -> each.addTo(value, total));
                                }
                            })
                    : emptyHistogram;
        }

        private boolean hasRequests() {
            for (int part : parts) {
                if (kinds.get(part) != null) {
                    return true;
                }
            }
            return false;
        }

        /// Visits the request meter of each version.
        public void requests(BiConsumer<Integer, Meter> visitor) {
            ifPresent(kind, present -> visit(present.requests, visitor));
        }

        /// Visits the request meter of each deprecated version and client software.
        void deprecatedRequests(MetricSource.Visitor visitor) {
            KindMeters present = kinds.get(kind);
            DeprecatedRequests deprecated = present == null ? null : present.deprecated;
            if (deprecated != null) {
                deprecated.forEach(name, visitor);
            }
        }

        /// Visits the meter of each error code that responses have contained.
        public void errors(BiConsumer<ErrorCode, Meter> visitor) {
            ifPresent(
                    kind,
                    present ->
                            visit(present.errors, (i, meter) -> visitor.accept(ERRORS[i], meter)));
        }
    }

    /// Returns all kinds that the given listener types serve, including those that have had no
    /// request.
    public List<KindView> all(Set<Api.Listener> listeners) {
        return RequestKind.all(listeners).stream().map(KindView::new).toList();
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

    private void ifPresent(int kind, Consumer<KindMeters> reader) {
        KindMeters present = kinds.get(kind);
        if (present != null) {
            reader.accept(present);
        }
    }

    private KindMeters of(int kind) {
        KindMeters existing = kinds.get(kind);
        return existing != null ? existing : create(kind);
    }

    private synchronized KindMeters create(int kind) {
        KindMeters existing = kinds.get(kind);
        if (existing == null) {
            existing = new KindMeters(clock, loops, RequestKind.firstUndeprecatedVersion(kind));
            kinds.set(kind, existing);
        }
        return existing;
    }

    private static final class KindMeters {
        private final Clock clock;
        private final AtomicReferenceArray<@Nullable Meter> requests =
                new AtomicReferenceArray<>(MAX_VERSIONS);
        private final AtomicReferenceArray<@Nullable Meter> errors =
                new AtomicReferenceArray<>(ERRORS.length);
        private final List<LoopHistograms> loops = new ArrayList<>();
        private final int firstUndeprecatedVersion;
        private volatile @Nullable DeprecatedRequests deprecated;

        KindMeters(Clock clock, int loops, int firstUndeprecatedVersion) {
            this.clock = clock;
            this.firstUndeprecatedVersion = firstUndeprecatedVersion;
            for (int i = 0; i < loops; i++) {
                this.loops.add(new LoopHistograms(clock.nanoTime()));
            }
        }

        void count(MeteredRequest completed, RequestContext context, long nowNanos) {
            int version = context.apiVersion();
            meter(requests, version).mark(1, nowNanos);
            if (version < firstUndeprecatedVersion && completed.isDeprecated()) {
                DeprecatedRequests known = deprecated;
                (known != null ? known : createDeprecated())
                        .meter(version, context.connection().software())
                        .mark(1, nowNanos);
            }
        }

        private synchronized DeprecatedRequests createDeprecated() {
            if (deprecated == null) {
                deprecated = new DeprecatedRequests(clock);
            }
            return deprecated;
        }

        Meter errors(ErrorCode error) {
            return meter(errors, error.ordinal());
        }

        private Meter meter(AtomicReferenceArray<@Nullable Meter> meters, int index) {
            Meter existing = meters.get(index);
            if (existing != null) {
                return existing;
            }
            synchronized (this) {
                Meter other = meters.get(index);
                Meter meter = other != null ? other : new Meter("requests", clock);
                meters.set(index, meter);
                return meter;
            }
        }

        LoopHistograms loop(int number) {
            return loops.get(number);
        }

        void addTo(Value value, HistogramBuckets total) {
            long nowNanos = clock.nanoTime();
            loops.forEach(loop -> loop.addTo(value, total, nowNanos));
        }
    }

    /// The values recorded by one event loop. Its monitor is only contended while metrics are read.
    private static final class LoopHistograms {
        private final HistogramBuckets[] values = new HistogramBuckets[Value.COUNT];

        LoopHistograms(long nowNanos) {
            for (int i = 0; i < values.length; i++) {
                values[i] = new HistogramBuckets(nowNanos);
            }
        }

        synchronized void record(MeteredRequest completed, long nowNanos) {
            recordValue(Value.REQUEST_BYTES, completed.frameBytes(), nowNanos);
            recordValue(Value.THROTTLE_TIME, completed.throttledMs() * 1_000L, nowNanos);
            recordTime(Value.REQUEST_QUEUE_TIME, completed.queuedNanos(), nowNanos);
            recordTime(Value.LOCAL_TIME, completed.localNanos(), nowNanos);
            recordTime(Value.REMOTE_TIME, completed.remoteNanos(), nowNanos);
            recordTime(Value.RESPONSE_QUEUE_TIME, completed.responseQueueNanos(), nowNanos);
            recordTime(Value.RESPONSE_SEND_TIME, nowNanos - completed.writtenNanos(), nowNanos);
            recordTime(Value.TOTAL_TIME, nowNanos - completed.receivedNanos(), nowNanos);
        }

        private void recordTime(Value value, long nanos, long nowNanos) {
            recordValue(value, nanos / 1_000, nowNanos);
        }

        private void recordValue(Value value, long amount, long nowNanos) {
            values[value.ordinal()].record(amount, nowNanos);
        }

        synchronized void addTo(Value value, HistogramBuckets total, long nowNanos) {
            values[value.ordinal()].addTo(total, nowNanos);
        }
    }
}
