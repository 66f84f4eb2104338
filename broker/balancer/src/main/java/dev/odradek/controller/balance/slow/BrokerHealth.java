package dev.odradek.controller.balance.slow;

import dev.odradek.balance.report.SlownessReport;
import dev.odradek.balance.report.SlownessReport.StalledDirectory;
import dev.odradek.controller.balance.slow.SlownessStatus.State;
import dev.odradek.controller.decision.LeaderFitness;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.wire.PartitionId;
import dev.odradek.wire.codec.Uuid;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The symptoms of one broker, and how long they have lasted or been absent.
///
/// ```
///           an outlier for 30 s, or              no symptoms for 5 minutes,
///           a log directory stalls               or for 1 after a stall
///   WELL -----------------------------> ILL ---------------------------------> RETURNING
///     ^                                  ^------------- a relapse ---------------|   |
///     +------------------------------ its leaderships have returned -----------------+
/// ```
///
/// Being unreachable is timed like a stall.
///
/// A broker may be fast only because it leads nothing. Each relapse within an hour therefore
/// doubles the time that it has to be free of symptoms.
public final class BrokerHealth {
    public static final long SLOW_AFTER_MS = 30_000;
    public static final long GOOD_AFTER_SLOWNESS_MS = 5 * 60_000;
    public static final long GOOD_AFTER_STALL_MS = 60_000;
    static final long RELAPSE_WITHIN_MS = 60 * 60_000;

    private static final Logger LOG = LoggerFactory.getLogger(BrokerHealth.class);
    private static final int DOUBLINGS_MAX = 3;
    private static final long UNREACHABLE_AFTER_MS = 2_000;
    private static final long NEVER = Long.MAX_VALUE;

    private enum Phase {
        WELL,
        ILL,
        RETURNING
    }

    final int brokerId;
    private Phase phase = Phase.WELL;
    private @Nullable String outlier;
    private long outlierSinceMs;
    private boolean isSlow;
    private long unreachedSinceMs = NEVER;
    private boolean isUnreachable;
    private boolean isMetadataStalled;
    private List<StalledDirectory> stalled = List.of();
    // The partitions that the broker has named because the metadata has no directory IDs.
    private final Set<PartitionId> stalledLeaders = new HashSet<>();
    private String reason = "";
    private long illSinceMs;
    private long goodSinceMs;
    private long requiredGoodMs;
    private int doublings;
    private long relapseUntilMs = Long.MIN_VALUE;

    BrokerHealth(int brokerId) {
        this.brokerId = brokerId;
    }

    /// Applies the stalls in the broker's own report.
    ///
    /// @return the number of log directories that were not stalled before
    int onStalls(ClusterImage image, SlownessReport report, long nowMs) {
        List<String> before = stalledPaths();
        stalled = report.stalled();
        isMetadataStalled = report.isMetadataStalled();
        if (!stalledPaths().containsAll(before)) {
            stalledLeaders.clear();
        }
        if (stalled.isEmpty()) {
            return 0;
        }
        for (PartitionId id : report.stalledLeaders()) {
            var topic = image.topics().topic(id.topicId());
            if (topic != null && topic.partition(id.partition()) != null) {
                stalledLeaders.add(id);
            }
        }
        int added = 0;
        for (StalledDirectory directory : stalled) {
            if (!before.contains(directory.path())) {
                added++;
                LOG.warn("Log directory {} of broker {} is stalled", directory.path(), brokerId);
            }
            fallIll(nowMs - directory.stalledMs(), GOOD_AFTER_STALL_MS, nowMs);
        }
        reason = "Stalled log directories: " + String.join(", ", stalledPaths()) + ".";
        return added;
    }

    /// Notes whether the probes of all other brokers fail at present.
    void onProbes(boolean haveFailed, long nowMs) {
        unreachedSinceMs = haveFailed ? Math.min(unreachedSinceMs, nowMs) : NEVER;
        isUnreachable &= haveFailed;
    }

    /// Only a heartbeat tells an unreachable broker from a dead or frozen one, which is fenced
    /// instead.
    void onHeartbeat(long nowMs) {
        if (!isUnreachable && nowMs - UNREACHABLE_AFTER_MS >= unreachedSinceMs) {
            LOG.warn("Broker {} sends heartbeats, but no other broker can fetch from it", brokerId);
            isUnreachable = true;
            reason = "No other broker can fetch from this broker.";
            fallIll(unreachedSinceMs, GOOD_AFTER_STALL_MS, nowMs);
        }
    }

    /// Advances the timers.
    ///
    /// @param symptom null unless the broker's latencies are outliers at present
    /// @param isActive a broker that is fenced cannot show that it has recovered
    void onCheck(@Nullable String symptom, boolean isActive, long nowMs) {
        if (outlier == null) {
            outlierSinceMs = nowMs;
        }
        outlier = symptom;
        boolean wasSlow = isSlow;
        isSlow = symptom != null && nowMs - outlierSinceMs >= SLOW_AFTER_MS;
        if (isSlow && symptom != null) {
            if (!wasSlow) {
                LOG.warn("Broker {} is slow. {}", brokerId, symptom);
            }
            fallIll(outlierSinceMs, GOOD_AFTER_SLOWNESS_MS, nowMs);
            reason = stalled.isEmpty() ? symptom : reason;
        }
        if (hasSymptoms() || !isActive) {
            goodSinceMs = nowMs;
        } else if (phase == Phase.ILL && nowMs - goodSinceMs >= requiredGoodMs << doublings) {
            LOG.info(
                    "Broker {} has been neither slow nor stalled for {} ms",
                    brokerId,
                    nowMs - goodSinceMs);
            phase = Phase.RETURNING;
            relapseUntilMs = nowMs + RELAPSE_WITHIN_MS;
        }
    }

    private void fallIll(long sinceMs, long goodMs, long nowMs) {
        if (phase != Phase.ILL) {
            phase = Phase.ILL;
            illSinceMs = sinceMs;
            requiredGoodMs = 0;
            doublings = nowMs < relapseUntilMs ? Math.min(doublings + 1, DOUBLINGS_MAX) : 0;
        }
        requiredGoodMs = Math.max(requiredGoodMs, goodMs);
        goodSinceMs = nowMs;
    }

    /// Ends the phase `RETURNING`.
    void onReturned() {
        phase = Phase.WELL;
    }

    /// Whether the broker has been an outlier for [#SLOW_AFTER_MS], and still is.
    boolean isSlow() {
        return isSlow;
    }

    boolean isUnreachable() {
        return isUnreachable;
    }

    boolean isIll() {
        return phase == Phase.ILL;
    }

    boolean isReturning() {
        return phase == Phase.RETURNING;
    }

    boolean isWell() {
        return phase == Phase.WELL;
    }

    /// Whether the broker is an outlier, fails its probes or has a stall at present, however
    /// briefly.
    boolean hasSymptoms() {
        return outlier != null
                || unreachedSinceMs != NEVER
                || isMetadataStalled
                || hasStalledDirectory();
    }

    boolean hasStalledDirectory() {
        return !stalled.isEmpty();
    }

    /// Whether this object knows nothing that a new one would not.
    boolean isUnremarkable(long nowMs) {
        return isWell() && !hasSymptoms() && nowMs >= relapseUntilMs;
    }

    /// Whether the broker's replica is in a stalled log directory.
    boolean isStalled(Uuid topicId, int index, PartitionRegistration partition) {
        Uuid directory = partition.directory(brokerId);
        for (StalledDirectory each : stalled) {
            // The placeholder for an unknown directory is also all zeros.
            if (!each.id().equals(Uuid.ZERO) && each.id().equals(directory)) {
                return true;
            }
        }
        return stalledLeaders.contains(new PartitionId(topicId, index));
    }

    LeaderFitness fitness(Uuid topicId, int index, PartitionRegistration partition) {
        if (isUnreachable) {
            return LeaderFitness.UNREACHABLE;
        }
        if (isMetadataStalled || isStalled(topicId, index, partition)) {
            return LeaderFitness.STALLED;
        }
        if (outlier != null || unreachedSinceMs != NEVER) {
            return LeaderFitness.SLOW;
        }
        return isWell() ? LeaderFitness.HEALTHY : LeaderFitness.DOUBTFUL;
    }

    /// Must not be called while the broker is well.
    SlownessStatus.Broker status(boolean isDemoted) {
        return new SlownessStatus.Broker(
                brokerId, state(isDemoted), illSinceMs, reason, stalledPaths());
    }

    private State state(boolean isDemoted) {
        if (isReturning()) {
            return State.RETURNING;
        }
        if (isUnreachable) {
            return State.UNREACHABLE;
        }
        if (hasStalledDirectory()) {
            return State.STALLED;
        }
        if (outlier == null) {
            return State.RECOVERING;
        }
        return isDemoted ? State.DEMOTED : State.SLOW;
    }

    private List<String> stalledPaths() {
        return stalled.stream().map(StalledDirectory::path).toList();
    }
}
