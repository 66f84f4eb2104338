package dev.odradek.broker.simulation.invariant;

import dev.odradek.sim.Exemption;
import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Checks that every abort has a cause outside the cluster. An abort shows as a record that a
/// `read_committed` consumer skips, or as an error that keeps a producer from committing. The
/// causes are:
///
/// - the producer has requested the abort;
/// - the transaction's timeout has passed;
/// - an InitProducerId request may have taken effect after the producer's own;
/// - an [Exemption], such as a permitted loss or an operator's abort.
///
/// Only the last one explains the abort of a transaction that was committed elsewhere. The verdict
/// waits for the end of the run, because a request can take effect long before its response
/// arrives.
public final class AbortCauses {
    public static final NamedInvariant NO_NEEDLESS_ABORT = NamedInvariant.of("NoNeedlessAbort");

    private static final long NEVER = Long.MAX_VALUE;

    private final CoordinatorFacts facts;
    private final ProducerEpochs epochs;
    private final List<Request> requests = new ArrayList<>();
    private final List<Abort> aborts = new ArrayList<>();
    // The producer IDs and partitions whose one late marker has already explained an error.
    private final Set<Map.Entry<Long, TopicPartition>> disturbed = new HashSet<>();

    /// One attempt at a request to a transaction coordinator.
    public final class Request {
        private final String transactionalId;
        private final boolean isInit;
        private final long sentMs = facts.nowMs();
        private long respondedMs = NEVER;
        private boolean isRejected;
        private @Nullable TransactionOwner victim;

        private Request(String transactionalId, boolean isInit) {
            this.transactionalId = transactionalId;
            this.isInit = isInit;
        }

        /// Records the response. After a retriable error, the request may still have had an effect.
        public void responded(ErrorCode error) {
            respondedMs = facts.nowMs();
            isRejected = error != ErrorCode.NONE && !error.retriable();
        }

        private boolean competesWith(Request init) {
            return isInit
                    && !isRejected
                    && (respondedMs == NEVER ? sentMs : respondedMs) >= init.sentMs;
        }

        /// A request without a response may arrive at any later time, but only once.
        private boolean claim(TransactionOwner owner, Request init) {
            if (respondedMs == NEVER && victim == null && (isInit || sentMs >= init.sentMs)) {
                victim = owner;
            }
            return owner.equals(victim);
        }
    }

    /// @param transaction null for an error of InitProducerId
    /// @param mayLookOlder whether a coordinator may have taken the transaction's age from wall
    ///   clocks that disagree
    private record Abort(
            TransactionOwner owner,
            @Nullable Transaction transaction,
            String symptom,
            boolean isInLog,
            long seenMs,
            boolean mayLookOlder,
            boolean isEpochReused) {}

    AbortCauses(CoordinatorFacts facts, ProducerEpochs epochs) {
        this.facts = facts;
        this.epochs = epochs;
    }

    /// Records an attempt at InitProducerId, or at another request of a producer whose transactions
    /// share an epoch. Only these can affect a later transaction.
    public Request sent(String transactionalId, boolean isInit) {
        var request = new Request(transactionalId, isInit);
        requests.add(request);
        return request;
    }

    /// Records an error after which a producer must abort or stop.
    ///
    /// @param transaction null for an error of InitProducerId
    public void failed(
            TransactionOwner owner, @Nullable Transaction transaction, ErrorCode error, Object of) {
        boolean mayFollowLateMarker =
                error == ErrorCode.INVALID_TXN_STATE
                        && of instanceof TopicPartition partition
                        && epochs.hasSeenLoss(owner)
                        && disturbed.add(Map.entry(owner.producerId(), partition));
        if (!Exemption.VERIFICATION_ENDED_BY_ABORT.appliesIf(mayFollowLateMarker)) {
            add(owner, transaction, of + " returned " + error, false);
        }
    }

    /// Records that a `read_committed` consumer has skipped a record.
    void skipped(Transaction transaction, TopicPartition partition, long offset) {
        if (transaction.abortRead() && !transaction.isAbortRequested()) {
            add(transaction.owner, transaction, partition + " aborted offset " + offset, true);
        }
    }

    private void add(
            TransactionOwner owner,
            @Nullable Transaction transaction,
            String symptom,
            boolean isInLog) {
        aborts.add(
                new Abort(
                        owner,
                        transaction,
                        symptom,
                        isInLog,
                        facts.nowMs(),
                        transaction != null
                                && transaction.hasCoordinatorChanged()
                                && facts.hasClockJumped(),
                        epochs.mayBeReused(owner)));
    }

    /// @throws ViolationException if an abort has no cause
    public void check() {
        for (Abort abort : aborts) {
            ViolationException.check(
                    hasCause(abort),
                    NO_NEEDLESS_ABORT,
                    "%s at %d ms without a cause: %s",
                    abort.symptom,
                    abort.seenMs,
                    abort.transaction == null ? abort.owner : abort.transaction);
        }
    }

    private boolean hasCause(Abort abort) {
        Transaction transaction = abort.transaction;
        if (abort.isInLog && transaction != null && transaction.isCommitted()) {
            return transaction.isExcused();
        }
        Request init = abort.owner.init();
        if (init == null) {
            return false;
        }
        List<Request> others = otherRequests(abort, init);
        return (transaction != null
                        && abort.seenMs - transaction.begunMs >= abort.owner.timeoutMs())
                || others.stream().anyMatch(each -> each.competesWith(init))
                || Exemption.EPOCH_ASSIGNED_AGAIN.appliesIf(abort.isEpochReused)
                || (abort.isInLog && transaction != null && transaction.isExcused())
                || Exemption.TIMEOUT_BY_WALL_CLOCK.appliesIf(abort.mayLookOlder)
                || Exemption.REQUEST_ARRIVES_LATE.appliesIf(
                        others.stream().anyMatch(each -> abort.owner.equals(each.victim))
                                || others.stream().anyMatch(each -> each.claim(abort.owner, init)));
    }

    private List<Request> otherRequests(Abort abort, Request init) {
        return requests.stream()
                .filter(each ->
                        each.transactionalId.equals(init.transactionalId)
                                && each.sentMs <= abort.seenMs
                                && !each.equals(init))
                .toList();
    }
}
