package dev.odradek.broker.tier.lookup;

import dev.odradek.broker.partition.OffsetQuery;
import dev.odradek.broker.partition.OffsetSearch;
import dev.odradek.broker.partition.TestLogs;
import dev.odradek.log.OffsetForTime;
import dev.odradek.log.remote.RemotePartitionId;
import dev.odradek.log.remote.RemoteSegment;
import dev.odradek.log.remote.RemoteSegments;
import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.ListOffsetsRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/// Searches a log with unordered timestamps while its segments are tiered and deleted, and the
/// catalog loses segments and is repaired.
public final class SearchSchedule {
    /// A search by timestamp returns the same offset as a scan of all records. It may fail instead
    /// only while the catalog lacks a segment.
    public static final NamedInvariant SEARCH_MATCHES_SCAN = NamedInvariant.of("SearchMatchesScan");

    private static final int STEPS = 80;
    private static final int TIMESTAMP_MS_MAX = 200;
    private static final OffsetQuery UNAVAILABLE =
            new OffsetQuery.Failed(ErrorCode.REPLICA_NOT_AVAILABLE);

    private final SplittableRandom random;
    private final LookupFixture tier = new LookupFixture(TestLogs.inMemory());
    private final List<OffsetQuery.Found> records = new ArrayList<>();
    private final List<RemoteSegment> copies = new ArrayList<>();
    private boolean isCatalogComplete = true;

    public SearchSchedule(long seed) {
        random = new SplittableRandom(seed);
    }

    public void run() {
        try (tier) {
            for (int i = 0; i < STEPS; i++) {
                step();
                long timestampMs = random.nextInt(TIMESTAMP_MS_MAX);
                check(timestampMs, timestampMs);
                records.stream()
                        .mapToLong(OffsetQuery.Found::timestampMs)
                        .max()
                        .ifPresent(largestMs -> check(OffsetForTime.MAX_TIMESTAMP, largestMs));
            }
        }
    }

    private void step() {
        switch (random.nextInt(12)) {
            case 0 -> copy();
            case 1, 2, 3 -> {
                copy();
                tier.deleteLocally();
            }
            case 4 -> listOnly(copies.stream().filter(_ -> random.nextInt(4) != 0).toList());
            case 5 -> listOnly(copies);
            case 6 -> deleteRecords();
            default -> append();
        }
    }

    private void append() {
        long timestampMs = random.nextInt(TIMESTAMP_MS_MAX);
        records.add(new OffsetQuery.Found(tier.log.logEndOffset(), timestampMs, 0));
        tier.append(TestLogs.batchAt(timestampMs, -1, -1, "value"));
    }

    private void copy() {
        if (tier.log.logEndOffset() > tier.log.activeSegmentBaseOffset()) {
            copies.add(tier.copy().segment());
        }
    }

    private void listOnly(List<RemoteSegment> listed) {
        RemoteSegments segments = RemoteSegments.EMPTY;
        for (RemoteSegment segment : listed) {
            segments = segments.with(segment);
        }
        tier.catalog.replace(
                new RemotePartitionId(tier.log.topicId(), tier.log.topicPartition()), segments);
        isCatalogComplete = listed.size() == copies.size();
    }

    private void deleteRecords() {
        long start =
                Math.min(
                        tier.log.logStartOffset() + random.nextInt(4), tier.log.localStartOffset());
        tier.log.deleteRecordsBefore(start);
        records.removeIf(each -> each.offset() < start);
    }

    private void check(long query, long timestampMsMin) {
        OffsetQuery expected =
                records.stream()
                        .filter(each -> each.timestampMs() >= timestampMsMin)
                        .findFirst()
                        .orElse(OffsetQuery.NO_MATCH);
        var request = new ListOffsetsRequest().replicaId(-1);
        OffsetQuery result =
                tier.complete(OffsetSearch.start(tier.partition, query, request)).resultNow();
        ViolationException.check(
                result.equals(expected) || (!isCatalogComplete && result.equals(UNAVAILABLE)),
                SEARCH_MATCHES_SCAN,
                "the search for timestamp %d returned %s instead of %s",
                query,
                result,
                expected);
    }
}
