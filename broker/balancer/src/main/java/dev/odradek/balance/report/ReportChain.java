package dev.odradek.balance.report;

import dev.odradek.balance.DirectoryLoad;
import dev.odradek.wire.codec.Uuid;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.SortedMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Turns the samples of one broker into reports, of which at most one is unacknowledged.
///
/// All changes of one sample are sent before the next sample is considered. Otherwise the small
/// replicas of a busy broker might never be reported.
final class ReportChain {
    private static final int REPORT_BYTES_MAX = LoadField.BYTES_MAX - LoadField.LENGTH_BYTES_MAX;

    /// After a longer outage the report is replaced, because the controller would take it as
    /// current.
    private static final int SAMPLES_BEHIND_MAX = 1;

    private final int brokerId;
    private final LongSupplier numbers;

    /// The figures that the controller has once it has applied the backlog.
    private ReplicaTable reported = ReplicaTable.EMPTY;

    private final Deque<ReplicaReport> backlog = new ArrayDeque<>();
    private @Nullable LoadSample sending;
    private @Nullable LoadSample latest;
    private boolean hasNewSample;
    private @Nullable LoadReport inFlight;
    private int samplesWithoutResponse;
    private long acknowledged = LoadReport.NONE;
    private boolean isComplete;

    ReportChain(int brokerId, LongSupplier numbers) {
        this.brokerId = brokerId;
        this.numbers = numbers;
    }

    /// @param sample null if the broker could not be measured
    void onSample(@Nullable LoadSample sample) {
        latest = sample;
        hasNewSample = true;
        if (inFlight != null && ++samplesWithoutResponse > SAMPLES_BEHIND_MAX) {
            restart();
        }
    }

    /// @param applied the number of the last report that the controller has applied
    /// @return whether the chain has advanced or restarted
    boolean onAcknowledgment(long applied) {
        samplesWithoutResponse = 0;
        if (inFlight != null && applied == inFlight.number()) {
            acknowledged = applied;
            isComplete |= inFlight.endsSample();
            inFlight = null;
            return true;
        }
        if (applied == acknowledged || acknowledged == LoadReport.NONE) {
            return false;
        }
        restart();
        return true;
    }

    private void restart() {
        reported = ReplicaTable.EMPTY;
        backlog.clear();
        sending = null;
        hasNewSample = true;
        inFlight = null;
        acknowledged = LoadReport.NONE;
        isComplete = false;
    }

    /// Whether the controller is waiting for a part of its first sample.
    boolean isUrgent() {
        return !isComplete && pending() != null;
    }

    /// Returns the report to send, which stays the same until it is acknowledged or outdated, or
    /// null if the controller is up to date.
    @Nullable LoadReport pending() {
        if (inFlight == null && sending == null && hasNewSample && latest != null) {
            List<ReplicaReport> changes = ReplicaChanges.between(reported, latest.replicas());
            reported = reported.with(changes);
            backlog.addAll(changes);
            sending = latest;
            hasNewSample = false;
        }
        if (inFlight == null && sending != null) {
            inFlight = nextReport(sending);
            samplesWithoutResponse = 0;
            sending = backlog.isEmpty() ? null : sending;
        }
        return inFlight;
    }

    private LoadReport nextReport(LoadSample sample) {
        SortedMap<Uuid, DirectoryLoad> directories = sample.directories();
        if (headerBytes(directories) > REPORT_BYTES_MAX / 2) {
            // Only hundreds of directories can take this much. The replicas matter more.
            directories = Collections.emptySortedMap();
        }
        List<ReplicaReport> replicas = takeFromBacklog(REPORT_BYTES_MAX - headerBytes(directories));
        return new LoadReport(
                brokerId,
                numbers.getAsLong(),
                acknowledged,
                backlog.isEmpty(),
                directories,
                replicas);
    }

    private static int headerBytes(SortedMap<Uuid, DirectoryLoad> directories) {
        return LoadField.sizeBytes(new LoadReport(0, 0, 0, false, directories, List.of()))
                + LoadField.LENGTH_BYTES_MAX;
    }

    private List<ReplicaReport> takeFromBacklog(int bytesMax) {
        var replicas = new ArrayList<ReplicaReport>();
        var topics = new HashSet<Uuid>();
        int bytes = 0;
        while (!backlog.isEmpty()) {
            ReplicaReport next = backlog.getFirst();
            bytes += LoadField.sizeBytes(next);
            bytes += topics.add(next.partition().topicId()) ? LoadField.TOPIC_BYTES_MAX : 0;
            if (bytes > bytesMax) {
                break;
            }
            replicas.add(backlog.removeFirst());
        }
        replicas.sort(ReplicaReport.BY_PARTITION);
        return replicas;
    }
}
