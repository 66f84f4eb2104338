package dev.odradek.broker.mirror.groups;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.odradek.base.time.Clock;
import dev.odradek.broker.mirror.cluster.MirrorException;
import dev.odradek.broker.mirror.cluster.RemoteCluster;
import dev.odradek.wire.TopicPartition;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/// Keeps the offsets that live in the source from expiring on the target, even while no newer ones
/// can be copied.
///
/// The user may not be allowed to read the target's `offsets.retention.minutes`. So the period is
/// below its minimum of one minute, and grows only to limit the rate of commits.
final class OffsetRenewal {
    private static final long PERIOD_MIN_MS = 30_000;
    private static final long PERIOD_MAX_MS = 3_600_000;
    private static final long PERIOD_MS_PER_OFFSET = 50;

    private final RemoteCluster target;
    private final Clock clock;
    private Map<String, Map<TopicPartition, Committed>> living = Map.of();
    private long periodMs = PERIOD_MIN_MS;
    private long renewedMs;
    private List<String> problems = List.of();

    OffsetRenewal(RemoteCluster target, Clock clock) {
        this.target = target;
        this.clock = clock;
        this.renewedMs = clock.monotonicMs();
    }

    /// @param offsets the latest offsets of the source's selected groups
    void onSourceRead(Map<String, Map<TopicPartition, Committed>> offsets) {
        living = offsets;
    }

    /// Renews the waivers and the offsets in `mirrors`, if that is due. Returns the problems of the
    /// latest renewal.
    CompletableFuture<List<String>> renewIfDue(Set<String> mirrors, Waivers waivers) {
        if (clock.monotonicMs() - renewedMs < periodMs) {
            return completedFuture(problems);
        }
        renewedMs = clock.monotonicMs();
        var offsets = GroupRound.only(living, partition -> mirrors.contains(partition.topic()));
        long count = offsets.values().stream().mapToLong(Map::size).sum();
        periodMs = Math.clamp(count * PERIOD_MS_PER_OFFSET, PERIOD_MIN_MS, PERIOD_MAX_MS);
        return OffsetWriter.renew(target, offsets)
                .thenCompose(outcome -> waivers.store(target).thenApply(_ -> outcome.lines()))
                .exceptionally(failure -> List.of(MirrorException.reason(failure)))
                .thenApply(lines -> {
                    problems =
                            lines.stream()
                                    .map(line -> "Offsets may expire on the target. " + line)
                                    .toList();
                    return problems;
                });
    }
}
