package dev.odradek.broker.metrics.lag;

import dev.odradek.groups.GroupProgress.Position;
import dev.odradek.wire.TopicPartition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;

/// Adds up the lag of any number of positions, and holds only a limited number of them at a time.
///
/// The lag in records needs only the ends of the partitions, and is always computed. The lag in
/// time needs a read for each position. Above the limit, it is therefore computed for an
/// [AgeSample].
///
/// Not thread-safe. It blocks like [ConsumerLags#of].
public final class LagSurvey {
    /// Few enough for a busy leader to respond before a lookup stops waiting.
    private static final int PARTITIONS_PER_LOOKUP = 2_000;

    /// An end takes a fraction of the memory of a position whose lag in time is searched.
    private static final long ENDS_PER_POSITION = 4;

    /// Few enough to be garbage before a collection moves them to the old generation.
    private static final int POSITIONS_PER_STEP = 5_000;

    private final LagSurveys surveys;
    private final Observer observer;
    private final List<Item> pending = new ArrayList<>();

    /// The result of looking up each partition without an offset.
    private final Map<TopicPartition, Lag> ends = new HashMap<>();

    /// Null until the positions exceed the limit.
    private @Nullable AgeSample sample;

    /// Receives each position once, in the order of [#add].
    public interface Observer {
        /// @param lag lacks the lag in time if the survey [#isAboveLimit]
        void onLag(String groupId, Position position, Lag lag);
    }

    /// @param unfinished the lag that the coordinator of a share group reports, which excludes
    ///   acknowledged records; otherwise null
    record Item(String groupId, Position position, LagSum sum, @Nullable Long unfinished) {}

    LagSurvey(LagSurveys surveys, Observer observer) {
        this.surveys = surveys;
        this.observer = observer;
    }

    /// Adds a position, whose lag is part of `sum` after [#finish]. See [Item] for the parameters.
    public void add(String groupId, Position position, LagSum sum, @Nullable Long unfinished) {
        pending.add(new Item(groupId, position, sum, unfinished));
        if (pending.size() > surveys.limit()
                || (sample != null && pending.size() == POSITIONS_PER_STEP)) {
            if (sample == null) {
                sample = new AgeSample(surveys.limit(), surveys.hints());
            }
            countRecords(sample);
        }
    }

    public boolean isAboveLimit() {
        return sample != null;
    }

    /// Completes the sums.
    public void finish() {
        if (sample == null) {
            Iterator<Lag> lags =
                    surveys.lookUp(pending.stream().map(Item::position).toList()).iterator();
            pending.forEach(item -> publish(item, lags.next()));
        } else {
            countRecords(sample);
            ends.clear();
            surveys.keep(sample.measure(surveys::lookUp));
        }
    }

    private void countRecords(AgeSample ages) {
        findEnds();
        for (Item item : pending) {
            long offset = item.position().offset();
            Lag lag =
                    publish(
                            item,
                            ends.getOrDefault(item.position().partition(), Lag.UNKNOWN).at(offset));
            if (lag.ms() == null && lag.records() instanceof Long records) {
                ages.offer(item, records);
            }
        }
        pending.clear();
    }

    private void findEnds() {
        if (ends.size() > ENDS_PER_POSITION * surveys.limit()) {
            ends.clear();
        }
        pending.stream()
                .map(item -> item.position().partition())
                .filter(partition -> !ends.containsKey(partition))
                .distinct()
                .map(partition -> new Position(partition, -1))
                .gather(Gatherers.windowFixed(PARTITIONS_PER_LOOKUP))
                .forEach(some -> {
                    Iterator<Lag> found = surveys.lookUp(some).iterator();
                    for (Position each : some) {
                        Lag end = found.next();
                        // A leader that was late may respond for the next positions.
                        if (end.endOffset() != null) {
                            ends.put(each.partition(), end);
                        }
                    }
                });
    }

    private Lag publish(Item item, Lag found) {
        Lag lag =
                item.unfinished() instanceof Long unfinished
                        ? new Lag(
                                found.endOffset(),
                                unfinished,
                                unfinished == 0 ? unfinished : found.ms())
                        : found;
        item.sum().add(item.position(), lag);
        observer.onLag(item.groupId(), item.position(), lag);
        return lag;
    }
}
