package dev.odradek.balance;

import dev.odradek.balance.PlannerMemory.DiskBaseline;
import dev.odradek.metadata.BrokerRegistration;
import dev.odradek.metadata.DirectoryId;
import dev.odradek.wire.codec.Uuid;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The projected log directories of one broker. A broker without figures has none, and is assumed
/// to have room.
///
/// The planner chooses the directory of a new replica on an Odradek broker. Apache Kafka chooses by
/// the number of logs, regardless of space, so there a replica must fit in every open directory.
final class BrokerDisks {
    /// Exceeds the default `log.segment.delete.delay.ms` by more than a reporting interval.
    private static final long BASELINE_HOLD_MS = 3 * 60_000;

    /// Bounds the time for which continuous moves hide the growth of foreign data.
    private static final long BASELINE_MAX_AGE_MS = 15 * 60_000;

    final List<ProjectedDirectory> directories = new ArrayList<>();
    private final List<ProjectedDirectory> open;
    private final boolean acceptsDirectory;

    /// Whether a running or planned move takes a replica out of one of the directories.
    boolean hasDepartures;

    private @Nullable DiskBaseline baseline;

    BrokerDisks(
            @Nullable BrokerRegistration broker,
            @Nullable BrokerLoad load,
            boolean isPaced,
            int diskPercent) {
        List<Uuid> online = broker == null ? List.of() : broker.directories();
        if (broker != null && load != null) {
            List<Uuid> cordoned =
                    Objects.requireNonNullElse(broker.cordonedDirectories(), List.of());
            // Figures may still list a failed directory. Polled ones may lack the real IDs.
            boolean hasIds = online.stream().anyMatch(load.directories()::containsKey);
            load.directories()
                    .forEach((id, each) -> {
                        if ((!hasIds || online.contains(id))
                                && each.capacityBytes() > 0
                                && each.usedBytes() >= 0) {
                            directories.add(
                                    new ProjectedDirectory(
                                            id, each, cordoned.contains(id), diskPercent));
                        }
                    });
        }
        open = directories.stream().filter(each -> !each.isCordoned).toList();
        acceptsDirectory =
                isPaced
                        && online.size() > 1
                        && open.stream().allMatch(each -> online.contains(each.id));
    }

    boolean isMeasured() {
        return !directories.isEmpty();
    }

    double capacityBytes() {
        return directories.stream().mapToDouble(each -> each.capacityBytes).sum();
    }

    /// Whether the broker follows the planner's choice among its directories.
    boolean acceptsDirectory() {
        return acceptsDirectory;
    }

    /// Returns the directory of a replica that the image assigns to `id`, or null if it is unknown.
    /// Brokers withdraw replicas from a full directory as lost, so those count in the fullest one.
    @Nullable ProjectedDirectory find(Uuid id) {
        for (ProjectedDirectory each : directories) {
            if (each.id.equals(id)) {
                return each;
            }
        }
        if (id.equals(DirectoryId.LOST)) {
            return directories.stream()
                    .max(Comparator.comparingDouble(each -> each.usedBytes / each.capacityBytes))
                    .orElse(null);
        }
        return directories.size() == 1 && DirectoryId.isReserved(id)
                ? directories.getFirst()
                : null;
    }

    /// Returns the directories in which a new replica may end up.
    List<ProjectedDirectory> destinations() {
        if (!acceptsDirectory || open.size() < 2) {
            return open;
        }
        ProjectedDirectory roomiest = open.getFirst();
        for (ProjectedDirectory each : open) {
            if (each.room(1) > roomiest.room(1)) {
                roomiest = each;
            }
        }
        return List.of(roomiest);
    }

    /// Whether a new replica leaves its directory within `fill` times the bound.
    boolean fits(double bytes, double fill) {
        for (ProjectedDirectory each : destinations()) {
            if (bytes > each.room(fill)) {
                return false;
            }
        }
        return true;
    }

    /// Counts bytes that a running move copies to a directory that the broker has yet to report.
    void expectAnywhere(double bytes) {
        for (ProjectedDirectory each : open) {
            each.projectedBytes += bytes / open.size();
            each.peakBytes += bytes;
        }
    }

    /// Corrects the directories by the `previous` baseline while it is held, or else takes a new
    /// one. The figures must be complete.
    void applyBaseline(@Nullable DiskBaseline previous, long reportedMs) {
        if (previous == null
                || reportedMs >= previous.heldUntilMs()
                || reportedMs - previous.measuredMs() >= BASELINE_MAX_AGE_MS) {
            var foreign = new TreeMap<Uuid, Double>();
            directories.forEach(each -> foreign.put(each.id, each.usedBytes - each.ownBytes));
            baseline =
                    new DiskBaseline(Collections.unmodifiableMap(foreign), reportedMs, reportedMs);
            return;
        }
        baseline = previous;
        for (ProjectedDirectory each : directories) {
            double measured = each.usedBytes - each.ownBytes;
            double correction = previous.foreignBytes().getOrDefault(each.id, measured) - measured;
            each.projectedBytes += correction;
            each.peakBytes += Math.max(0, correction);
        }
    }

    /// Returns the baseline for the next plan, or null if the figures are incomplete.
    @Nullable DiskBaseline nextBaseline(long nowMs) {
        return baseline == null || !hasDepartures
                ? baseline
                : new DiskBaseline(
                        baseline.foreignBytes(), baseline.measuredMs(), nowMs + BASELINE_HOLD_MS);
    }
}
