package dev.odradek.broker.coordinator.hanging;

import dev.odradek.broker.coordinator.hanging.CoordinatorHistory.Attempt;
import dev.odradek.broker.coordinator.hanging.CoordinatorHistory.Change;
import dev.odradek.broker.coordinator.hanging.ProducerTrace.Ending;
import dev.odradek.groups.transaction.TransactionState;
import dev.odradek.log.ActiveProducer;
import dev.odradek.wire.TopicPartition;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Decides about a transaction that is open in a partition. The first row that applies decides.
///
/// | evidence | verdict |
/// | --- | --- |
/// | the coordinator's log has a decision that cannot have replaced a lost one | that decision |
/// | another partition has its marker | that marker |
/// | a commit may be its own, or records that could show one are deleted | unknown outcome |
/// | the coordinator has it in progress | known |
/// | the coordinator has decided it after a failover | that decision |
/// | none | forgotten |
///
/// With epoch bumps (KIP-890), the producer epoch identifies a transaction. A coordinator that has
/// lost records assigns epochs again, so coordinator epochs tell the two uses apart.
///
/// Without them, the transaction is the first one with this partition that began after the
/// partition's previous marker. That compares clocks, so it overrules a transaction in progress
/// only if [TransactionHolds#usesTimestamps] allows it.
final class HangingRules {
    /// The assumed bound of the difference between the clocks of brokers.
    static final long SKEW_MS = 1_000;

    sealed interface Verdict {
        /// The coordinator will end it, and has reached this producer epoch.
        record Known(int epoch) implements Verdict {}

        /// It lacks a marker with this producer epoch.
        record Ended(boolean committed, int epoch, String reason) implements Verdict {}

        /// No log shows its end, so it can be aborted once its producer is fenced.
        record Forgotten() implements Verdict {}

        record Unknown(String reason) implements Verdict {}
    }

    /// The state of the transaction in its partition.
    ///
    /// @param previous the marker before it, if that has the same producer epoch
    /// @param isPreviousUnknown whether such a marker may be deleted, or too far back
    /// @param expiredUntilMs the partition may have forgotten a producer that was idle since then
    /// @param restartMs the wall-clock time of a later start of this broker, or `Long.MAX_VALUE`
    record Subject(
            TopicPartition partition,
            ActiveProducer producer,
            @Nullable ProducerTrace previous,
            boolean isPreviousUnknown,
            long expiredUntilMs,
            long restartMs) {
        /// Returns the time of the previous marker, or 0.
        long sinceMs() {
            return previous == null ? 0 : previous.timestampMs();
        }
    }

    private final Subject subject;
    private final CoordinatorHistory history;
    private final short epoch;
    private final boolean trustsClock;
    private final List<Attempt> attempts;
    // The first attempt that may be this transaction.
    private final @Nullable Attempt own;
    private final boolean isIdentified;

    HangingRules(Subject subject, CoordinatorHistory history, boolean usesTimestamps) {
        this.subject = subject;
        this.history = history;
        this.epoch = subject.producer.epoch();
        this.trustsClock = trustsClock(history, usesTimestamps);
        this.attempts = history.attemptsIn(epoch);
        this.own = attempts.stream().filter(this::mayBeOwn).findFirst().orElse(null);
        this.isIdentified = own != null && (own.bumpsEpochs() || followsPreviousMarker(own));
    }

    private boolean mayBeOwn(Attempt attempt) {
        Change addition = attempt.additionOf(subject.partition).orElse(null);
        if (addition == null || attempt.bumpsEpochs()) {
            return addition != null;
        }
        boolean isEarlier =
                attempt.additions().getFirst().timeMs() < subject.sinceMs()
                        && attempt.decision() instanceof Change decision
                        && decision.timeMs() <= subject.sinceMs();
        // A partition is added before its records are written.
        boolean isLater =
                trustsClock
                        && addition.timeMs() >= subject.restartMs
                        && addition.coordinatorEpoch() >= history.coordinatorEpoch();
        return !isEarlier && !isLater;
    }

    private boolean followsPreviousMarker(Attempt attempt) {
        long sinceMs = subject.sinceMs();
        long decidedMs =
                attempt.decision() instanceof Change decision ? decision.timeMs() : Long.MAX_VALUE;
        return reachesBack()
                && !subject.isPreviousUnknown
                && !mayHaveForgottenMarkerOf(attempt, decidedMs)
                && decidedMs > sinceMs
                && (attempt.additions().getFirst().timeMs() >= sinceMs
                        || (attempt.isUninterrupted() && decidedMs > sinceMs + SKEW_MS));
    }

    /// Whether an attempt may have had its marker although the partition knows none. A partition
    /// forgets a producer that expires, and a recreated topic has the name of the deleted one.
    private boolean mayHaveForgottenMarkerOf(Attempt attempt, long decidedMs) {
        if (subject.producer.coordinatorEpoch() >= 0 || history.isInProgress(attempt)) {
            return false;
        }
        long writtenMs = subject.producer.lastTimestampMs();
        boolean isFromOtherTime =
                writtenMs > decidedMs || writtenMs + SKEW_MS < attempt.idleSinceMs();
        boolean mayHaveExpired = decidedMs <= subject.expiredUntilMs;
        boolean isOnlyCandidate = attempts.stream().filter(this::mayBeOwn).count() == 1;
        return isOnlyCandidate
                ? mayHaveExpired && isFromOtherTime
                : mayHaveExpired || isFromOtherTime;
    }

    private boolean reachesBack() {
        return CoordinatorHistory.reachBack(history.changes(), epoch, subject.sinceMs() + SKEW_MS);
    }

    /// Whether earlier records of the coordinator cannot change the verdict.
    static boolean hasEnoughHistory(
            Subject subject, CoordinatorHistory history, boolean usesTimestamps) {
        short epoch = subject.producer.epoch();
        return (!trustsClock(history, usesTimestamps)
                        && history.attemptsIn(epoch).size() > 1
                        && history.isInProgress(epoch, subject.partition))
                || CoordinatorHistory.reachBack(
                        history.changes(), epoch, subject.sinceMs() - SKEW_MS);
    }

    private static boolean trustsClock(CoordinatorHistory history, boolean usesTimestamps) {
        return usesTimestamps && history.isInTimeOrder();
    }

    /// Whether the coordinator's log shows a later producer epoch than the open transaction has, so
    /// that the producer can no longer commit that transaction.
    boolean isFenced() {
        return history.epoch() > epoch;
    }

    /// Returns the verdict, or null if the markers of other partitions are needed.
    @Nullable Verdict byCoordinator() {
        if (history.isInProgress(epoch, subject.partition) && !isOverrulable()) {
            return new Verdict.Known(history.epoch());
        }
        if (own == null || !isIdentified) {
            return null;
        }
        if (own.decision() instanceof Change decision) {
            return own.isUninterrupted() || (own.bumpsEpochs() && decision.commits())
                    ? decided(own, decision)
                    : null;
        }
        // With epoch bumps, the check of its abort marker is early enough.
        return own.bumpsEpochs() ? new Verdict.Known(epoch) : null;
    }

    private boolean isOverrulable() {
        if (own != null && own.bumpsEpochs() && attempts.size() == 1) {
            return true;
        }
        boolean isFirstInEpoch = isIdentified && subject.previous == null && attempts.size() == 1;
        return isFirstInEpoch
                || (trustsClock
                        && reachesBack()
                        && (own == null || isIdentified || isOutdated(own)));
    }

    /// Whether the partition has the marker of an attempt whose decision the coordinator has lost.
    private boolean isOutdated(Attempt attempt) {
        return trustsClock
                && !isIdentified
                && attempt.additions().getFirst().timeMs() < subject.sinceMs();
    }

    private Verdict decided(Attempt attempt, Change decision) {
        return history.isInProgress(attempt)
                ? new Verdict.Known(decision.epoch())
                : new Verdict.Ended(
                        decision.commits(),
                        decision.epoch(),
                        "the log of its coordinator has this decision");
    }

    /// Returns the verdict if one of the markers certainly is that of the transaction.
    ///
    /// @param endings those of other partitions, each partition's in log order
    /// @param listed the partitions of the coordinator's transaction in progress
    @Nullable Verdict byMarkers(List<Ending> endings, Set<TopicPartition> listed) {
        int from =
                Math.max(
                        subject.producer.coordinatorEpoch(),
                        own == null ? -1 : own.additions().getFirst().coordinatorEpoch());
        int until = history.coordinatorEpochAfter(epoch);
        if (own != null && own.decision() instanceof Change decision) {
            until = decision.coordinatorEpoch();
        } else if (own == null && !history.changes().isEmpty() && !reachesBack()) {
            until = from + 1;
        }
        for (Ending each : endings) {
            boolean isOwn =
                    each.epoch() == epoch
                            ? listed.contains(each.partition()) && endsOwnAttempt(each)
                            : each.epoch() == epoch + 1 && each.committed();
            if (isOwn && each.coordinatorEpoch() >= from && each.coordinatorEpoch() < until) {
                return new Verdict.Ended(
                        each.committed(),
                        each.epoch(),
                        each.partition() + " has this marker of it");
            }
        }
        return null;
    }

    private boolean endsOwnAttempt(Ending ending) {
        return own != null
                && isIdentified
                && !own.bumpsEpochs()
                && history.isInProgress(own)
                && ending.coordinatorEpoch() == own.additions().getFirst().coordinatorEpoch()
                && (!trustsClock || ending.timestampMs() > own.idleSinceMs());
    }

    /// Returns the verdict after a complete search has found no marker that is certainly its own.
    ///
    /// @param mayLackMarkers whether a marker may have been deleted, or its producer expired
    Verdict withoutMarker(List<Ending> endings, boolean mayLackMarkers, long nowMs) {
        boolean isRunning = own != null && history.isInProgress(own) && !isOutdated(own);
        if (isRunning && history.epoch() == epoch) {
            return new Verdict.Known(epoch);
        }
        long openUntilMs = openUntilMs(nowMs);
        for (Ending each : endings) {
            if (each.epoch() == epoch
                    && each.committed()
                    && each.timestampMs() > openUntilMs
                    && !isRewritten(each)) {
                return new Verdict.Unknown(
                        "it may have ended in another partition: "
                                + each.partition()
                                + " has a commit in the same producer epoch");
            }
        }
        if (own != null
                && own.decision() instanceof Change decision
                && (isIdentified || isRunning)) {
            return decided(own, decision);
        }
        if (isCommittedWithoutPartition()) {
            return new Verdict.Ended(
                    true, epoch + 1, "its coordinator has committed it in other partitions");
        }
        if (!reachesBack()
                || attempts.stream().anyMatch(each -> mayBeOwn(each) && each.commits())) {
            return new Verdict.Unknown("its coordinator may have ended it");
        }
        return mayLackMarkers
                ? new Verdict.Unknown(
                        "its coordinator has forgotten it, and it may have ended in another partition")
                : new Verdict.Forgotten();
    }

    /// Whether a forgotten transaction is also the one that other partitions have open in its
    /// epoch, or at least no transaction of that epoch has been committed.
    boolean isForgottenEverywhere(List<Ending> endings) {
        return (bumpsEpochs() || (subject.previous == null && !subject.isPreviousUnknown))
                && endings.stream().noneMatch(Ending::committed)
                && attempts.stream().noneMatch(Attempt::commits);
    }

    /// Whether a marker was written after the loss, for an earlier decision.
    private boolean isRewritten(Ending ending) {
        return ending.coordinatorEpoch() >= history.coordinatorEpochAfter(epoch)
                && attempts.stream()
                        .noneMatch(each ->
                                each.commits()
                                        && each.decision() instanceof Change decision
                                        && decision.coordinatorEpoch()
                                                == ending.coordinatorEpoch());
    }

    /// Whether the producer has outlived the loss of this partition's addition, and has committed.
    /// It then had its epoch before the deciding coordinator was elected.
    private boolean isCommittedWithoutPartition() {
        if (attempts.isEmpty() || !(attempts.getLast().decision() instanceof Change decision)) {
            return false;
        }
        int assignedIn =
                history.changes().stream()
                        .filter(each -> each.epoch() == epoch)
                        .findFirst()
                        .orElseThrow()
                        .coordinatorEpoch();
        boolean isReassigned =
                subject.previous != null && subject.producer.coordinatorEpoch() < assignedIn;
        return decision.commits()
                && decision.bumpsEpochs()
                && assignedIn < decision.coordinatorEpoch()
                && !isReassigned;
    }

    /// Whether the producer's last transaction up to this one has used epoch bumps.
    boolean bumpsEpochs() {
        return history.changes().reversed().stream()
                .filter(each -> each.epoch() <= epoch && each.state() == TransactionState.ONGOING)
                .findFirst()
                .map(Change::bumpsEpochs)
                .orElse(false);
    }

    /// Returns a broker's wall-clock time up to which the transaction had no marker, or 0.
    long unmarkedUntilMs() {
        if (own != null) {
            return Math.max(subject.sinceMs(), own.idleSinceMs());
        }
        int lostBefore = history.coordinatorEpochAfter(epoch);
        return history.changes().stream()
                .filter(each -> each.coordinatorEpoch() < lostBefore && each.epoch() <= epoch)
                .mapToLong(Change::timeMs)
                .reduce(subject.sinceMs(), Math::max);
    }

    /// Like [#unmarkedUntilMs], but also trusts the last record's timestamp if it has passed.
    long openUntilMs(long nowMs) {
        long writtenMs = subject.producer.lastTimestampMs();
        return Math.max(unmarkedUntilMs(), writtenMs <= nowMs ? writtenMs - 1 : 0);
    }
}
