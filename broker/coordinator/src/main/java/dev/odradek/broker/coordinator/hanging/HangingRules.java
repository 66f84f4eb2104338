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

/// Decides how a transaction that is open in a partition must end, from the records of its
/// coordinator in `__transaction_state` and the markers in other partitions. The first row that
/// applies decides.
///
/// | evidence | verdict |
/// | --- | --- |
/// | the coordinator's log has a commit or abort decision that cannot have replaced a lost one | end it with that decision |
/// | another partition has its marker | end it with that marker |
/// | a commit may belong to it, or records that could show a commit are deleted | unknown outcome |
/// | the coordinator has it in progress | leave it to the coordinator |
/// | the coordinator has decided it after a failover | end it with that decision |
/// | none | forgotten, so it can be aborted |
///
/// With an epoch bump per transaction (KIP-890), the producer epoch identifies a transaction. A
/// coordinator that has lost records assigns the same producer epochs again, so the coordinator
/// epoch tells the two uses apart.
///
/// Without epoch bumps, the open transaction is matched with the first one in the coordinator's log
/// that includes this partition and began after the producer's previous marker there. That compares
/// clocks, so it overrules a transaction that the coordinator has in progress only if
/// [TransactionHolds#usesTimestamps] allows it.
final class HangingRules {
    /// The assumed bound of the difference between the clocks of brokers.
    static final long SKEW_MS = 1_000;

    sealed interface Verdict {
        /// The coordinator still knows the transaction, and will end it itself.
        ///
        /// @param epoch the producer epoch that the coordinator has reached for it
        record Known(int epoch) implements Verdict {}

        /// The transaction was committed or aborted, but its marker is missing in this partition.
        ///
        /// @param epoch the producer epoch that the missing marker must have
        /// @param reason the evidence, for the log message
        record Ended(boolean committed, int epoch, String reason) implements Verdict {}

        /// No log shows a commit or abort of the transaction, so it can be aborted once its
        /// producer is fenced.
        record Forgotten() implements Verdict {}

        record Unknown(String reason) implements Verdict {}
    }

    /// The open transaction that is to be decided, as its own partition shows it.
    ///
    /// @param previous the producer's last marker before the transaction, or null unless that
    ///   marker has the same producer epoch
    /// @param isPreviousUnknown whether such a marker may exist although none was found, because it
    ///   was deleted or is too far back in the log
    /// @param expiredUntilMs the partition may have expired the state of a producer whose last
    ///   write was at or before this wall-clock time
    /// @param restartMs the wall-clock time at which this broker started, if the transaction's
    ///   records were written before that; otherwise `Long.MAX_VALUE`
    record Subject(
            TopicPartition partition,
            ActiveProducer producer,
            @Nullable ProducerTrace previous,
            boolean isPreviousUnknown,
            long expiredUntilMs,
            long restartMs) {
        /// Returns the timestamp of the producer's marker before the open transaction, or 0 if none
        /// is known.
        long sinceMs() {
            return previous == null ? 0 : previous.timestampMs();
        }
    }

    private final Subject subject;
    private final CoordinatorHistory history;
    private final short epoch;
    private final boolean trustsClock;
    private final List<Attempt> attempts;
    // The earliest transaction in the coordinator's log that may be the one that is open in the
    // partition, or null.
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
        // A partition is added to a transaction before its records are written. So a transaction
        // that added the partition after this broker's restart cannot own records from before it.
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

    /// Whether a transaction from the coordinator's log may already have ended in this partition,
    /// although the partition's producer state shows no marker. That state is lost when the
    /// producer expires, or when the topic is deleted and created again with the same name.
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

    /// Whether the coordinator's log has been read far enough backward: older records than those in
    /// `history` cannot change the verdict on the open transaction.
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

    /// Decides the open transaction from its coordinator's log alone. Returns null if that log is
    /// not enough, so that other partitions must be searched for the transaction's markers.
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
        // The coordinator shows the transaction as ongoing, but may have lost its commit. With an
        // epoch bump per transaction, it can still be left to the coordinator: [TransactionHolds]
        // delays an abort marker until this decision has been made again.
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

    /// Whether a transaction from the coordinator's log began before the producer's previous marker
    /// in this partition. That marker has then already ended it, and the coordinator has lost the
    /// PrepareCommit or PrepareAbort record.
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

    /// Decides the open transaction from the markers in other partitions. Returns null unless one
    /// of them belongs to this transaction, or to an earlier one with the same producer epoch.
    ///
    /// @param endings the producer's markers in the other partitions, each partition's in log order
    /// @param listed the partitions of the transaction that the coordinator has in progress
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
        Verdict doubt = null;
        for (Ending each : endings) {
            boolean isOwn =
                    each.epoch() == epoch
                            ? listed.contains(each.partition()) && endsOwnAttempt(each)
                            : each.epoch() == epoch + 1 && each.committed();
            if (!isOwn || each.coordinatorEpoch() < from || each.coordinatorEpoch() >= until) {
                continue;
            }
            if (!mayPrecedeReuse(each)) {
                return new Verdict.Ended(
                        each.committed(),
                        each.epoch(),
                        each.partition() + " has this marker of it");
            }
            doubt =
                    new Verdict.Unknown(
                            each.partition()
                                    + " has a commit in its producer epoch that is older than its records");
        }
        return doubt;
    }

    /// Whether a marker may have ended an earlier transaction with the same producer epoch. One
    /// coordinator may have lost that transaction and assigned the epoch again, and the next may
    /// have lost the open one. The producer's clock may also be ahead, so this proves nothing.
    private boolean mayPrecedeReuse(Ending ending) {
        return own == null
                && history.coordinatorEpoch() > ending.coordinatorEpoch() + 1
                && ending.timestampMs() + SKEW_MS < subject.producer.lastTimestampMs();
    }

    private boolean endsOwnAttempt(Ending ending) {
        return own != null
                && isIdentified
                && !own.bumpsEpochs()
                && history.isInProgress(own)
                && ending.coordinatorEpoch() == own.additions().getFirst().coordinatorEpoch()
                && (!trustsClock || ending.timestampMs() > own.idleSinceMs());
    }

    /// Decides the open transaction after a search of all other partitions has found no marker that
    /// certainly belongs to it.
    ///
    /// @param endings the producer's markers that the search has found
    /// @param mayLackMarkers whether the search may have missed a marker, because the marker was
    ///   deleted or the producer's state in a partition has expired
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

    /// Whether a transaction that its coordinator has forgotten may also be aborted in the other
    /// partitions where its producer epoch has an open transaction. That is safe if those are the
    /// same transaction, or at least if no transaction of that epoch has been committed.
    boolean isForgottenEverywhere(List<Ending> endings) {
        return (bumpsEpochs() || (subject.previous == null && !subject.isPreviousUnknown))
                && endings.stream().noneMatch(Ending::committed)
                && attempts.stream().noneMatch(Attempt::commits);
    }

    /// Whether a commit marker only repeats the decision of an earlier transaction, and so says
    /// nothing about the open one. Such a marker was written late, after the coordinator had lost
    /// records, so its recent timestamp is misleading.
    private boolean isRewritten(Ending ending) {
        return ending.coordinatorEpoch() >= history.coordinatorEpochAfter(epoch)
                && attempts.stream()
                        .noneMatch(each ->
                                each.commits()
                                        && each.decision() instanceof Change decision
                                        && decision.coordinatorEpoch()
                                                == ending.coordinatorEpoch());
    }

    /// Whether the transaction was committed in its other partitions only. That happens if the
    /// coordinator loses the record that added this partition, while the producer keeps running and
    /// commits. Such a producer got its epoch before the committing coordinator was elected.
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

    /// Whether the producer gets a new epoch with every transaction (KIP-890), judged by its latest
    /// transaction in the coordinator's log whose epoch is not above that of the open one.
    boolean bumpsEpochs() {
        return history.changes().reversed().stream()
                .filter(each -> each.epoch() <= epoch && each.state() == TransactionState.ONGOING)
                .findFirst()
                .map(Change::bumpsEpochs)
                .orElse(false);
    }

    /// Returns a wall-clock time up to which no marker of the open transaction can have been
    /// written in any partition, or 0 if none is known. Uses only timestamps that brokers have set.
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

    /// Returns a wall-clock time up to which the transaction was still open. Unlike
    /// [#unmarkedUntilMs], it also trusts the timestamp of the transaction's last record, which the
    /// producer may have set, unless that is in the future.
    long openUntilMs(long nowMs) {
        long writtenMs = subject.producer.lastTimestampMs();
        return Math.max(unmarkedUntilMs(), writtenMs <= nowMs ? writtenMs - 1 : 0);
    }
}
