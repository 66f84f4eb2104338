package dev.odradek.broker.request.legacy;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.broker.dispatch.FetchKey;
import dev.odradek.broker.dispatch.OldClient;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.partition.RemoteRecords;
import dev.odradek.log.LogSlice;
import dev.odradek.log.ReleasableRecords;
import dev.odradek.log.segment.BatchFileScan;
import dev.odradek.log.segment.DamagedSegmentException;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.BufferedRecords;
import dev.odradek.wire.compress.CodecUnavailableException;
import dev.odradek.wire.compress.Compression;
import dev.odradek.wire.compress.DecompressionLimitException;
import dev.odradek.wire.compress.MalformedCompressionException;
import dev.odradek.wire.legacy.DownConverter;
import dev.odradek.wire.message.FetchRequest.FetchPartition;
import dev.odradek.wire.message.FetchResponse.PartitionData;
import dev.odradek.wire.record.BatchScanner;
import dev.odradek.wire.record.MalformedBatchException;
import dev.odradek.wire.record.OversizedRecordException;
import dev.odradek.wire.record.RecordBatchView;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// One partition of a [LegacyFetch]: turns the batches that were read into messages or an error.
@OwnedBy("the owner of its LegacyFetch")
final class FetchedPartition {
    private static final RateLimitedLog failures =
            RateLimitedLog.forFailures(LoggerFactory.getLogger(FetchedPartition.class));

    private static final RateLimitedLog rejections =
            RateLimitedLog.forFailures(LoggerFactory.getLogger(FetchedPartition.class));
    private static final int SCAN_CHUNK_BYTES = 64 * 1024;

    private final FetchKey key;
    private final FetchPartition request;
    private final long clientOffset;
    private final boolean hasHardLimit;
    private final Conversions conversions;
    private final RequestContext context;
    private PartitionData response = new PartitionData();
    private @Nullable ReleasableRecords stored;
    private SkippedOffsets.@Nullable Origin origin;
    private boolean hasSkipped;
    private int records;

    /// @param hasHardLimit whether the size limit applies to the first batch too (before KIP-74)
    FetchedPartition(
            FetchKey key,
            FetchPartition request,
            boolean hasHardLimit,
            Conversions conversions,
            RequestContext context) {
        this.key = key;
        this.request = request;
        this.clientOffset = request.fetchOffset();
        this.hasHardLimit = hasHardLimit;
        this.conversions = conversions;
        this.context = context;
    }

    FetchKey key() {
        return key;
    }

    /// Returns this partition's entry for the next read. Its fetch offset is advanced past batches
    /// that had no messages for the client.
    FetchPartition request() {
        return request;
    }

    /// Returns the topic ID, leader epoch and offset at which the client's fetch began. Null for a
    /// follower, or if the partition was not hosted when the fetch started.
    SkippedOffsets.@Nullable Origin origin() {
        return origin;
    }

    void origin(SkippedOffsets.Origin value) {
        origin = value;
    }

    /// Whether the batches that were read come from tiered storage, and hold memory that its other
    /// readers need.
    boolean hasScarceLoan() {
        return stored instanceof RemoteRecords remote && remote.isScarce();
    }

    PartitionData response() {
        return response;
    }

    /// The batches that were read, or null if there are none.
    @Nullable ReleasableRecords stored() {
        return stored;
    }

    /// The number of converted records in the response.
    int records() {
        return records;
    }

    int sizeBytes() {
        return response.records() instanceof ConvertedRecords converted ? converted.sizeBytes() : 0;
    }

    /// Whether the last read began with batches that have no messages for the client.
    boolean hasSkipped() {
        return hasSkipped;
    }

    /// Whether this partition's response has neither messages nor an error, although its fetch
    /// offset is below the high watermark.
    boolean isUnserved() {
        return sizeBytes() == 0
                && response.errorCode() == 0
                && request.fetchOffset() < response.highWatermark();
    }

    /// Whether the last read returned only batches without messages, such as transaction markers,
    /// and stopped before the end of the log.
    boolean isSkipping() {
        return hasSkipped && isUnserved();
    }

    /// Whether the partition does not exist, or is hidden from the client.
    boolean isUnknown() {
        return response.errorCode() == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION.code()
                || response.errorCode() == ErrorCode.TOPIC_AUTHORIZATION_FAILED.code();
    }

    /// Takes ownership of the result of a read.
    void onRead(PartitionData read) {
        stored = read.records() instanceof ReleasableRecords batches ? batches : null;
        response = read.records(BufferedRecords.EMPTY);
        hasSkipped = false;
    }

    void fail(ErrorCode error) {
        response.errorCode(error.code()).highWatermark(-1);
    }

    void rejectZstdTopic() {
        releaseStored();
        reject(
                ErrorCode.UNSUPPORTED_COMPRESSION_TYPE,
                "the topic has compression.type=zstd. Upgrade the client");
    }

    void rejectConversion() {
        releaseStored();
        reject(
                ErrorCode.UNSUPPORTED_VERSION,
                "the topic has message.downconversion.enable=false. Upgrade the client, or set that to true");
    }

    /// Fails the partition with `error`, and logs the reason, because many old clients silently
    /// repeat the fetch.
    private void reject(ErrorCode error, String reason) {
        fail(error);
        var client = OldClient.of(context.clientId(), context.connection());
        rejections.warn(
                key,
                () ->
                        "Old client %s cannot read offset %d of partition %s-%d, returning %s: %s"
                                .formatted(
                                        client,
                                        request.fetchOffset(),
                                        key.topic(),
                                        key.partition(),
                                        error,
                                        reason));
    }

    /// Converts the batches that were read, and puts the messages or an error in the response.
    /// Called on a worker. If a batch fails after some messages were converted, only these are
    /// returned, and the client's next fetch gets the error.
    ///
    /// @param roomBytes the rest of the client's limit for the response
    void convert(DownConverter converter, int roomBytes) {
        converter.begin(request.fetchOffset(), Math.min(roomBytes, request.partitionMaxBytes()));
        try {
            if (stored instanceof LogSlice slice) {
                convertLocal(slice, converter);
            } else if (stored instanceof RemoteRecords remote) {
                convertRemote(remote, converter);
            }
        } catch (IOException e) {
            if (!isTruncated()) {
                if (e instanceof DamagedSegmentException damage) {
                    damage.report();
                }
                onFailure(converter, ErrorCode.NOT_LEADER_OR_FOLLOWER, e.getMessage());
            }
        } catch (MalformedBatchException | MalformedCompressionException e) {
            onFailure(converter, ErrorCode.CORRUPT_MESSAGE, e.getMessage());
        } catch (CodecUnavailableException e) {
            onFailure(converter, ErrorCode.UNSUPPORTED_COMPRESSION_TYPE, e.getMessage());
        } catch (OversizedRecordException | DecompressionLimitException _) {
            onTooLarge(converter);
        }
        if (isTruncated()) {
            request.fetchOffset(clientOffset);
            hasSkipped = false;
            fail(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        } else if (!converter.isEmpty()) {
            records = converter.records();
            response.records(ConvertedRecords.hold(converter.finish(), conversions));
        }
    }

    void onLoadFailure(IOException failure) {
        releaseStored();
        failAndLog(ErrorCode.NOT_LEADER_OR_FOLLOWER, failure.getMessage());
    }

    void releaseStored() {
        if (stored != null) {
            stored.release();
            stored = null;
        }
    }

    /// Releases the batches that were read and the converted messages. Called if the response is
    /// not sent.
    void release() {
        releaseStored();
        if (response.records() instanceof ConvertedRecords converted) {
            converted.release();
        }
    }

    private boolean isTruncated() {
        return stored instanceof LogSlice slice && slice.isTruncated();
    }

    private void convertLocal(LogSlice slice, DownConverter converter) throws IOException {
        try (BatchFileScan scan = slice.scan(Math.min(SCAN_CHUNK_BYTES, slice.sizeBytes()))) {
            boolean wantsMore = true;
            while (wantsMore && scan.next()) {
                // Verify the CRC even of a batch that is too large to convert: only the CRC
                // distinguishes a large batch from one with a damaged length field.
                wantsMore =
                        (isOversized(scan.batch()) ? scan.verify() : scan.verifyWhole())
                                && add(scan.batch(), converter);
            }
            // Throw if the scan ended at damage. An incomplete last batch is not damage, because
            // the fetch's size limit may cut off any batch but the first.
            if (scan.end() != BatchFileScan.End.CUT_OFF
                    || scan.nextPosition() == slice.position()) {
                scan.checkIntact();
            }
        }
    }

    /// Converts batches from tiered storage. Their CRCs were already verified during the download.
    private void convertRemote(RemoteRecords remote, DownConverter converter) {
        var scanner = new BatchScanner().over(remote.view());
        boolean wantsMore = true;
        while (wantsMore && scanner.next()) {
            wantsMore = add(scanner.batch(), converter);
        }
    }

    private boolean isOversized(RecordBatchView header) {
        return header.sizeBytes() > conversions.batchBytesMax();
    }

    /// Converts one batch. While the response has no messages, as after transaction markers, the
    /// offset from which the broker reads next advances past the batch.
    ///
    /// @return whether the conversion should continue with the next batch
    private boolean add(RecordBatchView batch, DownConverter converter) {
        if (DownConverter.hasMessages(batch) && !isConvertible(batch, converter)) {
            return false;
        }
        boolean hasRoom = converter.add(batch);
        if (converter.isEmpty() && batch.nextOffset() > request.fetchOffset()) {
            request.fetchOffset(batch.nextOffset());
            hasSkipped = true;
        }
        return hasRoom;
    }

    /// Returns whether a batch can be converted for this client. If it cannot, and no messages
    /// precede it, also puts the reason in the response: an error, or an incomplete message if the
    /// batch exceeds the client's hard size limit.
    private boolean isConvertible(RecordBatchView header, DownConverter converter) {
        if (hasHardLimit && header.sizeBytes() > request.partitionMaxBytes()) {
            if (converter.isEmpty()) {
                converter.addIncomplete(header);
            }
        } else if (header.compression() == Compression.ZSTD) {
            if (converter.isEmpty()) {
                reject(
                        ErrorCode.UNSUPPORTED_COMPRESSION_TYPE,
                        "the batch is compressed with zstd. Upgrade the client, or move it past the batch and give the producer another codec");
            }
        } else if (isOversized(header)) {
            onTooLarge(converter);
        } else {
            return true;
        }
        return false;
    }

    private void onTooLarge(DownConverter converter) {
        onFailure(
                converter,
                ErrorCode.MESSAGE_TOO_LARGE,
                "the batch needs more than %d bytes of memory. Upgrade the client, or increase the heap"
                        .formatted(conversions.batchBytesMax()));
    }

    private void onFailure(DownConverter converter, ErrorCode error, @Nullable String reason) {
        if (converter.isEmpty()) {
            failAndLog(error, reason);
        }
    }

    private void failAndLog(ErrorCode error, @Nullable String reason) {
        fail(error);
        failures.error(
                key,
                () ->
                        "Failed to convert offset %d of partition %s-%d for an old client, returning %s: %s"
                                .formatted(
                                        request.fetchOffset(),
                                        key.topic(),
                                        key.partition(),
                                        error,
                                        reason));
    }
}
