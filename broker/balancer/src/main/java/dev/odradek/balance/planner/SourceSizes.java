package dev.odradek.balance.planner;

import dev.odradek.balance.BrokerLoad;
import dev.odradek.balance.Move;
import dev.odradek.balance.PlannerMemory.SourceSize;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.wire.PartitionId;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Carries the sizes of moving partitions from plan to plan, until their new replicas have had time
/// to report their full size.
final class SourceSizes {
    private final Projection cluster;
    private final PartitionTable partitions;

    /// The remembered sizes that no source reports any longer.
    private final Map<PartitionId, SourceSize> held = new LinkedHashMap<>();

    SourceSizes(Projection cluster) {
        this.cluster = cluster;
        partitions = cluster.partitions;
        cluster.input
                .memory()
                .sizes()
                .forEach((id, size) -> {
                    if (cluster.input.nowMs() < size.expiresMs()
                            && partitions.find(id) >= 0
                            && size.sources().stream().noneMatch(source -> reports(source, id))) {
                        held.put(id, size);
                    }
                });
    }

    private boolean reports(int brokerId, PartitionId id) {
        BrokerLoad load = cluster.input.loads().get(brokerId);
        return load != null
                && load.replicas().containsKey(id)
                && partitions.registration(partitions.find(id)).isr().contains(brokerId);
    }

    /// Raises the reported sizes to the remembered ones.
    void apply() {
        held.forEach((id, size) -> {
            int partition = partitions.find(id);
            partitions.sizeBytes[partition] =
                    Math.max(partitions.sizeBytes[partition], size.bytes());
        });
    }

    /// Returns the sizes for the next plan. The moves of `schedule` may have finished by then.
    Map<PartitionId, SourceSize> next(Schedule schedule) {
        long nowMs = cluster.input.nowMs();
        long expiresMs = nowMs + Figures.LATE_MS;
        var sizes = new LinkedHashMap<>(cluster.input.memory().sizes());
        sizes.values().removeIf(size -> size.expiresMs() <= nowMs);
        IntStream planned =
                Stream.concat(schedule.ready.stream(), schedule.later.stream())
                        .filter(move -> move.bytes() > 0 && move.change() instanceof Move.Replicas)
                        .mapToInt(move -> partitions.find(move.partition()));
        IntStream running =
                cluster.impaired.stream()
                        .filter(partition -> partitions.registration(partition).isReassigning());
        IntStream.concat(planned, running)
                .forEach(partition -> {
                    PartitionId id = partitions.id(partition);
                    long bytes = partitions.sizeBytes[partition];
                    if (bytes > 0 && !held.containsKey(id)) {
                        sizes.put(id, new SourceSize(bytes, sources(partition), expiresMs));
                    }
                });
        return Collections.unmodifiableMap(sizes);
    }

    private List<Integer> sources(int partition) {
        PartitionRegistration registration = partitions.registration(partition);
        return registration.isr().stream()
                .filter(id -> !registration.addingReplicas().contains(id))
                .toList();
    }
}
