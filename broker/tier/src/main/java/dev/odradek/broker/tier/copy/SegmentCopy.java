package dev.odradek.broker.tier.copy;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.retry.ExponentialBackoff;
import dev.odradek.broker.partition.Traffic;
import dev.odradek.log.ClosedSegment;
import dev.odradek.log.remote.CustomMetadata;
import dev.odradek.log.remote.RemoteSegment;
import dev.odradek.log.remote.RemoteSegments;
import dev.odradek.log.remote.SegmentState;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One attempt to copy a leased segment.
///
/// ```
/// quota -> record COPY_STARTED -> verify the source -> upload -> verify the copy
///   -> record COPY_FINISHED -> read the record back
/// ```
///
/// If the upload fails or outlasts the term, this broker deletes the objects itself. It is the only
/// one that knows when the upload has ended.
@OwnedBy("the tier queue")
final class SegmentCopy {
    private static final Logger log = LoggerFactory.getLogger(SegmentCopy.class);

    enum Outcome {
        FINISHED,
        FAILED,
        /// The custom metadata exceeds its limit, and would do so again in another attempt.
        REJECTED
    }

    private final Term term;
    private final CopyContext context;
    private final ClosedSegment source;
    private final Consumer<Outcome> onEnd;
    private final ExponentialBackoff backoff;
    private RemoteSegment segment;
    // A monotonic time before which no other leader has seen the copy.
    private long confirmedAtMs;

    // Whether replicas may have read COPY_FINISHED, and deleted their local segments.
    private boolean mayHaveFinished;

    /// Takes over the lease, and the copy slot that the caller holds.
    SegmentCopy(Term term, ClosedSegment source, Consumer<Outcome> onEnd) {
        this.term = term;
        this.context = term.context();
        this.source = source;
        this.onEnd = onEnd;
        this.backoff = context.queue().newBackoff();
        this.segment =
                new RemoteSegment(
                        term.id(),
                        context.ids().get(),
                        source.startOffset(),
                        source.endOffset(),
                        source.maxTimestampMs(),
                        source.sizeBytes(),
                        source.epochs(),
                        source.transactionIndexEmpty(),
                        null,
                        SegmentState.COPY_STARTED,
                        context.settings().brokerId(),
                        context.clock().wallMs());
    }

    void start() {
        term.work().onCopyStarted(segment);
        context.quota().acquire(segment.sizeBytes(), this::recordStart);
    }

    private void recordStart() {
        // The metadata may have been lost while the copy waited for its slot or the quota.
        RemoteSegments segments = context.catalog().segments(term.id());
        if (!term.isCurrent() || segments == null || term.coverage(segments).isMetadataMissing()) {
            release();
            end(Outcome.FAILED);
            return;
        }
        confirmedAtMs = context.clock().monotonicMs();
        TierMoment.COPY_START_RECORDING.reach();
        context.queue()
                .await(
                        context.catalog().record(segment),
                        _ -> upload(),
                        failure -> {
                            // If the record takes effect later, it is an abandoned copy.
                            context.queue().report("recording the copy", segment, failure);
                            context.copies().slots().backOff();
                            release();
                            fail(Outcome.FAILED);
                        });
    }

    private void upload() {
        if (!term.isCurrent()) {
            release();
            discard();
            return;
        }
        RemoteSegment started = segment;
        context.metrics().mark(started, Traffic.REMOTE_COPIES, 1);
        // The deletion of a copy that fails its verification needs the custom metadata too.
        var uploaded = new AtomicReference<>(started);
        TierMoment.COPY_UPLOADING.reach();
        context.copies()
                .call(
                        started,
                        () -> {
                            source.verify();
                            RemoteSegment copy =
                                    started.withCustomMetadata(
                                            context.store().copy(started, source));
                            uploaded.set(copy);
                            context.store()
                                    .verify(
                                            context.changed(copy, SegmentState.COPY_FINISHED),
                                            source);
                            return copy;
                        },
                        this::onUploaded,
                        () -> {
                            release();
                            term.work()
                                    .deletions()
                                    .discard(Objects.requireNonNull(uploaded.get()), false);
                            fail(Outcome.FAILED);
                        });
    }

    private void onUploaded(RemoteSegment copy) {
        release();
        segment = copy;
        TierMoment.COPY_UPLOADED.reach();
        CustomMetadata metadata = copy.customMetadata();
        int maxBytes = context.settings().customMetadataMaxBytes();
        if (metadata != null && metadata.sizeBytes() > maxBytes) {
            log.error(
                    "The remote storage manager returned {} bytes of custom metadata for {}, but"
                            + " remote.log.metadata.custom.metadata.max.bytes is {}. The copy is"
                            + " deleted, and the partition is not copied until its leader epoch"
                            + " changes",
                    metadata.sizeBytes(),
                    segment,
                    maxBytes);
            term.work().deletions().discard(segment, true);
            fail(Outcome.REJECTED);
        } else if (!source.isIntact() || !term.isCurrent()) {
            discard();
        } else {
            finish();
        }
    }

    /// Another leader deletes an unfinished copy once it has seen it for the settling time. A slow
    /// copy must not finish at that moment, so its writer first confirms that it is the leader.
    private void finish() {
        long nowMs = context.clock().monotonicMs();
        if (nowMs - confirmedAtMs < context.settings().settleMs() / 2) {
            recordFinish();
        } else {
            context.barrier()
                    .afterCatchUp(() -> {
                        confirmedAtMs = nowMs;
                        recordFinish();
                    });
        }
    }

    private void recordFinish() {
        RemoteSegments listed = context.listingFor(segment);
        if (!term.isCurrent()
                || (listed != null && listed.stateOf(segment) != SegmentState.COPY_STARTED)) {
            // An earlier attempt may have succeeded, or another leader may have deleted the copy.
            term.work().whenLoaded(() -> true, _ -> readBack());
            return;
        }
        mayHaveFinished = true;
        context.queue()
                .await(
                        context.record(segment, SegmentState.COPY_FINISHED),
                        _ -> readBack(),
                        failure -> {
                            context.queue().report("recording the copy", segment, failure);
                            retryFinish();
                        });
    }

    private void retryFinish() {
        TierMoment.COPY_FINISH_IN_DOUBT.reach();
        context.queue().schedule(context.queue().delayMs(backoff), this::finish);
    }

    private void readBack() {
        RemoteSegments listed = context.listingFor(segment);
        if (listed == null) {
            retryFinish();
            return;
        }
        switch (listed.stateOf(segment)) {
            case COPY_FINISHED -> {
                log.info("Copied {} to remote storage, {} bytes", segment, segment.sizeBytes());
                context.metrics().mark(segment, Traffic.REMOTE_COPY_BYTES, segment.sizeBytes());
                TierMoment.COPY_CONFIRMED.reach();
                end(Outcome.FINISHED);
            }
            // The deletion may have preceded the end of the upload.
            case DELETE_STARTED, DELETE_FINISHED -> discard();
            // The record may still take effect, so the decision is left to the leader.
            case COPY_STARTED -> end(Outcome.FAILED);
            case null -> onUnlisted();
        }
    }

    private void onUnlisted() {
        if (!mayHaveFinished) {
            discard();
            return;
        }
        log.warn(
                "The remote log metadata no longer lists {}, which this broker has just copied. Its objects are not deleted, because they may be the only copy",
                segment);
        end(Outcome.FAILED);
    }

    private void release() {
        context.leases().close(source);
        context.copies().slots().release();
    }

    private void discard() {
        TierMoment.COPY_DISCARDED.reach();
        term.work().deletions().discard(segment, true);
        end(Outcome.FAILED);
    }

    private void fail(Outcome outcome) {
        context.metrics().mark(segment, Traffic.FAILED_REMOTE_COPIES, 1);
        end(outcome);
    }

    private void end(Outcome outcome) {
        term.work().onCopyEnded(segment);
        onEnd.accept(outcome);
    }
}
