package dev.odradek.broker.mirror.compare;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.UnaryOperator;

/// Compares the outcomes of the transactions of records that both clusters have. In each cluster,
/// the next marker of a record's producer decides. Producer IDs are never compared between the
/// clusters. Memory grows only with the transactions that are open at once.
final class TransactionOutcomes {
    /// Equal to the producer ID of a batch that is not transactional.
    private static final long COMMITTED = -1;

    private static final long ABORTED = -2;

    /// The state of records in each cluster: [#COMMITTED], [#ABORTED], or the producer ID while the
    /// transaction is open.
    private record States(long source, long target) {
        boolean isOpen() {
            return source >= 0 || target >= 0;
        }
    }

    private record Span(long first, long last, long records) {
        Span plus(Span other) {
            return new Span(
                    Math.min(first, other.first),
                    Math.max(last, other.last),
                    records + other.records);
        }
    }

    private final Map<States, Span> open = new LinkedHashMap<>();
    private final OffsetRanges differing = new OffsetRanges();
    private final OffsetRanges oppositeMarkers = new OffsetRanges();

    /// Adds records from `first` to `last` of the batches at which the cursors are.
    void onRecords(FetchCursor source, FetchCursor target, long first, long last, int records) {
        if (source.producer() >= 0 || target.producer() >= 0) {
            add(new States(source.producer(), target.producer()), new Span(first, last, records));
        }
    }

    void onSourceMarker(long producer, boolean isCommit) {
        long outcome = isCommit ? COMMITTED : ABORTED;
        update(each -> each.source == producer ? new States(outcome, each.target) : each);
    }

    void onTargetMarker(long producer, boolean isCommit) {
        long outcome = isCommit ? COMMITTED : ABORTED;
        update(each -> each.target == producer ? new States(each.source, outcome) : each);
    }

    /// Adds an offset at which one cluster commits a transaction and the other aborts one.
    void onOppositeMarkers(long offset) {
        oppositeMarkers.add(offset, offset, 1);
    }

    private void update(UnaryOperator<States> change) {
        for (States before : new ArrayList<>(open.keySet())) {
            States after = change.apply(before);
            if (!after.equals(before)) {
                add(after, requireNonNull(open.remove(before)));
            }
        }
    }

    private void add(States states, Span span) {
        if (states.isOpen()) {
            open.merge(states, span, Span::plus);
        } else if (states.source != states.target) {
            differing.add(span.first, span.last, span.records);
        }
    }

    /// Returns the records whose outcomes differ, including those whose transaction has ended in
    /// only one cluster. A writable target is an exception: its own abort markers need not be at
    /// the offsets of the source's, and neither cluster shows the records to a consumer.
    ///
    /// If no record differs, returns a mirror's opposite markers, because their records may precede
    /// the compared range.
    OffsetRanges finish(TargetState state) {
        open.forEach((states, span) -> {
            long ended = Math.min(states.source, states.target);
            if (ended == COMMITTED || (ended == ABORTED && state != TargetState.WRITABLE)) {
                differing.add(span.first, span.last, span.records);
            }
        });
        open.clear();
        return differing.isEmpty() && state != TargetState.WRITABLE ? oppositeMarkers : differing;
    }
}
