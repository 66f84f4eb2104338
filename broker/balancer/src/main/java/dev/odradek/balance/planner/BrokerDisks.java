package dev.odradek.balance.planner;

import dev.odradek.balance.BrokerLoad;
import dev.odradek.balance.PlannerMemory.DiskBaseline;
import dev.odradek.metadata.BrokerRegistration;
import dev.odradek.metadata.DirectoryId;
import dev.odradek.wire.codec.Uuid;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The projected volumes of one broker. A broker without figures has none, and is assumed to have
/// room.
///
/// The planner chooses the directory of a new replica on an Odradek broker. Apache Kafka chooses by
/// the number of logs, regardless of space, so there a replica must fit on every volume with an
/// open directory.
final class BrokerDisks {
    /// Bounds the time for which continuous moves hide the growth of foreign data.
    private static final long BASELINE_MAX_AGE_MS = 15 * 60_000;

    final List<ProjectedVolume> volumes = new ArrayList<>();
    private final List<ProjectedVolume> open;
    private final boolean acceptsDirectory;

    /// Whether a running move takes a replica off one of the volumes.
    boolean hasDepartures;

    /// Whether a replica is being copied from one of the volumes to another.
    boolean hasDirectoryMove;

    private @Nullable DiskBaseline baseline;

    BrokerDisks(
            @Nullable BrokerRegistration broker,
            @Nullable BrokerLoad load,
            boolean isPaced,
            int diskPercent) {
        List<Uuid> online = broker == null ? List.of() : broker.directories();
        if (broker != null && load != null) {
            addVolumes(broker, load, diskPercent);
        }
        open = volumes.stream().filter(each -> !each.openDirectories.isEmpty()).toList();
        acceptsDirectory =
                isPaced && volumes.size() > 1 && online.contains(volumes.getFirst().id());
    }

    private void addVolumes(BrokerRegistration broker, BrokerLoad load, int diskPercent) {
        List<Uuid> cordoned = Objects.requireNonNullElse(broker.cordonedDirectories(), List.of());
        // Figures may still list a failed directory. Polled ones may lack the real IDs.
        boolean hasIds = broker.directories().stream().anyMatch(load.directories()::containsKey);
        var byNumber = new HashMap<Integer, ProjectedVolume>();
        load.directories()
                .forEach((id, each) -> {
                    if ((hasIds && !broker.directories().contains(id))
                            || each.capacityBytes() <= 0
                            || each.usedBytes() < 0) {
                        return;
                    }
                    ProjectedVolume volume = byNumber.get(each.volume());
                    if (volume == null) {
                        volume = new ProjectedVolume(each, diskPercent);
                        byNumber.put(each.volume(), volume);
                        volumes.add(volume);
                    }
                    volume.directories.add(id);
                    if (!cordoned.contains(id)) {
                        volume.openDirectories.add(id);
                    }
                });
    }

    boolean isMeasured() {
        return !volumes.isEmpty();
    }

    double capacityBytes() {
        return volumes.stream().mapToDouble(each -> each.capacityBytes).sum();
    }

    /// Whether the broker follows the planner's choice among its volumes.
    boolean acceptsDirectory() {
        return acceptsDirectory;
    }

    /// Returns the volume of the directory `id`, or null if it is unknown. Brokers withdraw
    /// replicas from a full directory as lost, so those count on the fullest one.
    @Nullable ProjectedVolume find(Uuid id) {
        for (ProjectedVolume each : volumes) {
            if (each.directories.contains(id)) {
                return each;
            }
        }
        if (id.equals(DirectoryId.LOST)) {
            return volumes.stream()
                    .max(Comparator.comparingDouble(each -> each.usedBytes / each.capacityBytes))
                    .orElse(null);
        }
        return volumes.size() == 1 && DirectoryId.isReserved(id) ? volumes.getFirst() : null;
    }

    /// Returns the volumes on which a new replica may end up.
    List<ProjectedVolume> destinations() {
        if (!acceptsDirectory || open.size() < 2) {
            return open;
        }
        ProjectedVolume roomiest = open.getFirst();
        for (ProjectedVolume each : open) {
            if (each.room(1) > roomiest.room(1)) {
                roomiest = each;
            }
        }
        return List.of(roomiest);
    }

    /// Whether a new replica leaves its volume within `fill` times the bound.
    boolean fits(double bytes, double fill) {
        for (ProjectedVolume each : destinations()) {
            if (bytes > each.room(fill)) {
                return false;
            }
        }
        return true;
    }

    /// Counts bytes that a running move copies to a directory that the broker has yet to report.
    void expectAnywhere(double bytes, double assumedBytes) {
        for (ProjectedVolume each : open) {
            each.assumedBytes += assumedBytes / open.size();
            each.projectedBytes += bytes / open.size();
            each.peakBytes += bytes;
        }
    }

    /// Corrects the volumes by the `previous` baseline while it is held, or else takes a new one.
    /// The figures must be complete.
    void applyBaseline(@Nullable DiskBaseline previous, long reportedMs) {
        if (previous == null
                || reportedMs >= previous.heldUntilMs()
                || reportedMs - previous.measuredMs() >= BASELINE_MAX_AGE_MS) {
            var foreign = new TreeMap<Uuid, Double>();
            volumes.forEach(each -> foreign.put(each.id(), each.foreignBytes()));
            baseline =
                    new DiskBaseline(Collections.unmodifiableMap(foreign), reportedMs, reportedMs);
            return;
        }
        // The progress of a directory move is newer than the figures, so it would pass for
        // deletion.
        baseline = hasDirectoryMove ? previous : withoutDeletedBytes(previous);
        for (ProjectedVolume each : volumes) {
            double correction = correction(baseline, each);
            each.projectedBytes += correction;
            each.peakBytes += Math.max(0, correction);
            each.departedBytes = Math.max(0, -correction);
        }
    }

    /// Lowers a baseline by the bytes that the broker no longer has, such as replicas that awaited
    /// deletion when it was taken. Bytes that one volume lacks and another has in excess remain:
    /// the figures may predate the end of a move between the two.
    private DiskBaseline withoutDeletedBytes(DiskBaseline held) {
        double deleted = volumes.stream().mapToDouble(each -> correction(held, each)).sum();
        if (deleted <= 0) {
            return held;
        }
        double lacking =
                volumes.stream().mapToDouble(each -> Math.max(0, correction(held, each))).sum();
        var foreign = new TreeMap<>(held.foreignBytes());
        for (ProjectedVolume each : volumes) {
            double share = Math.max(0, correction(held, each)) / lacking;
            foreign.computeIfPresent(each.id(), (_, bytes) -> bytes - share * deleted);
        }
        return new DiskBaseline(
                Collections.unmodifiableMap(foreign), held.measuredMs(), held.heldUntilMs());
    }

    private static double correction(DiskBaseline baseline, ProjectedVolume volume) {
        double measured = volume.foreignBytes();
        return baseline.foreignBytes().getOrDefault(volume.id(), measured) - measured;
    }

    /// Returns the baseline for the next plan, or null if the figures are incomplete.
    @Nullable DiskBaseline nextBaseline(long nowMs) {
        return baseline == null || !hasDepartures ? baseline : baseline.heldFrom(nowMs);
    }
}
