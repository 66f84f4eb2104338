package dev.odradek.compat.comparison;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.odradek.compat.comparison.Clusters.Both;
import dev.odradek.compat.security.AccessRequest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/// Compares what the logs contain, and fetches with drawn offsets, limits and waits.
final class FetchSteps {
    private static final int FETCHES = 30;
    private static final int CONSUMER = -1;
    private static final int FIRST_UNCONVERTED_VERSION = 4;
    private static final int FIRST_SESSION_VERSION = 7;
    private static final int FIRST_ZSTD_VERSION = 10;
    private static final int MIB = 1 << 20;

    /// The size of a batch with one small record.
    private static final int SMALL_BATCH_BYTES = 100;

    private record Position(Log log, long offset, int bytesMax) {
        List<FetchedBatch> batches() {
            return log.batchesFrom(offset);
        }

        long availableBytes() {
            return batches().stream().mapToLong(FetchedBatch::sizeBytes).sum();
        }
    }

    private final Clusters clusters;
    private final Comparison comparison;
    private final Dice dice;
    private final Configs broker;

    FetchSteps(Clusters clusters, Comparison comparison, Dice dice, Configs broker) {
        this.clusters = clusters;
        this.comparison = comparison;
        this.dice = dice;
        this.broker = broker;
    }

    /// Compares the batches and segments of a log, and the follower's copy.
    void readAll(Log log) {
        Both<List<FetchedBatch>> batches = clusters.both(side -> readAll(side, log, Side.LEADER));
        comparison.compare("The batches of " + log, batches.map(List::toString));
        Both<String> sizes =
                batches.map(all -> all.stream().map(FetchedBatch::sizeBytes).toList().toString());
        // Odradek creates the first segment with the first batch.
        Both<List<Long>> segments =
                clusters.both(side ->
                        log.endOffset() == 0
                                ? List.of()
                                : segments(side.directory(log.toString())));
        boolean hasSameSizes = sizes.kafka().equals(sizes.odradek());
        boolean hasSameSegments = segments.kafka().equals(segments.odradek());
        log.onRead(batches.kafka(), segments.kafka(), hasSameSizes && hasSameSegments);
        boolean isCompressed =
                batches.kafka().stream().anyMatch(batch -> !batch.format().contains("none"));
        if (!comparison.exempts(Exemption.RECOMPRESSED_SIZES, !hasSameSizes && isCompressed)) {
            comparison.compare("The batch sizes of " + log, sizes);
            if (!comparison.exempts(
                            Exemption.ROLLED_BY_THE_CLOCK, !hasSameSegments && log.hasAppendTimes())
                    && !comparison.exempts(
                            Exemption.ROLLED_WITHOUT_TIMESTAMPS,
                            new UntimedRecords(log).causeFirstDifference(segments))) {
                comparison.compare("The segments of " + log, segments.map(List::toString));
            }
        }

        if (log.isReplicated() && clusters.isFollowerUp()) {
            Request atEnd = whole(log, log.endOffset(), CONSUMER).to(Side.FOLLOWER);
            clusters.each(side ->
                    side.await(
                            "the follower's copy of " + log,
                            atEnd,
                            response ->
                                    response.findPath("highWatermark").asLong()
                                            == log.endOffset()));
            comparison.compare(
                    "The follower's batches of " + log,
                    clusters.both(side -> readAll(side, log, Side.FOLLOWER).toString()));
        }
    }

    private List<FetchedBatch> readAll(Side side, Log log, int brokerId) {
        // Without the follower, the high watermark may stay before the end.
        int fetcher = log.isReplicated() && !clusters.isFollowerUp() ? Side.FOLLOWER : CONSUMER;
        List<FetchedBatch> all = new ArrayList<>();
        for (long offset = 0; ; offset = all.getLast().lastOffset() + 1) {
            JsonNode response = side.call(whole(log, offset, fetcher).to(brokerId));
            if (!all.addAll(FetchedBatch.of(response.findPath("records")))) {
                return all;
            }
        }
    }

    private Request whole(Log log, long offset, int fetcher) {
        List<Position> positions = List.of(new Position(log, offset, Integer.MAX_VALUE));
        return clusters.latest("Fetch", fields(positions, fetcher));
    }

    private static List<Long> segments(Path directory) {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith(".log"))
                    .map(name -> Long.parseLong(name.replace(".log", "")))
                    .sorted()
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void fetch(List<Log> logs) {
        List<Log> comparable = logs.stream().filter(Log::hasSameLayout).toList();
        List<Log> replicated = comparable.stream().filter(Log::isReplicated).toList();
        for (int i = 0; i < FETCHES && !comparable.isEmpty(); i++) {
            // The test takes the place of a follower that is down.
            if (!clusters.isFollowerUp() && !replicated.isEmpty() && dice.oneIn(4)) {
                int version = clusters.anyVersion(dice, "Fetch", FIRST_UNCONVERTED_VERSION, 99);
                fetch(dice.some(replicated), version, Side.FOLLOWER);
            } else {
                List<Log> some =
                        dice.oneIn(2) ? List.of(dice.pick(comparable)) : dice.some(comparable);
                fetch(some, clusters.anyVersion(dice, "Fetch"), CONSUMER);
            }
        }
    }

    /// Sends one fetch, and sometimes continues it in a session.
    private void fetch(List<Log> logs, int version, int fetcher) {
        boolean hasZstd =
                logs.stream()
                        .anyMatch(log -> log.configs().text("compression.type").equals("zstd"));
        if (comparison.exempts(
                Exemption.ZSTD_AS_IN_KAFKA_4,
                clusters.isLegacy()
                        && hasZstd
                        && version >= FIRST_UNCONVERTED_VERSION
                        && version < FIRST_ZSTD_VERSION)) {
            return;
        }
        List<Position> positions = logs.stream().map(this::position).toList();
        boolean wantsSession = version >= FIRST_SESSION_VERSION && dice.oneIn(4);
        Request first =
                new Request("Fetch", version, fields(positions, fetcher))
                        .with("isolationLevel", fetcher == CONSUMER ? dice.below(2) : 0)
                        .with("sessionEpoch", wantsSession ? 0 : -1);
        Both<ObjectNode> responses = compare(first, positions, _ -> 0);
        Both<Integer> sessions = responses.map(response -> response.path("sessionId").asInt());
        // Whether the cache has room for a session is up to each broker.
        if (sessions.kafka() != 0 && sessions.odradek() != 0) {
            Function<Side, Integer> session = side -> clusters.of(side, sessions);
            positions = new ArrayList<>(positions);
            for (int epoch = 1; epoch <= 2; epoch++) {
                int changed = dice.below(positions.size());
                positions.set(changed, position(logs.get(changed)));
                Request next =
                        first.with("sessionEpoch", epoch)
                                .with("topics", topics(List.of(positions.get(changed))));
                var _ = compare(next, positions, session);
            }
            Request close = first.with("sessionEpoch", -1).with("topics", List.of());
            clusters.each(side -> side.call(close.with("sessionId", session.apply(side))));
        }
    }

    private Position position(Log log) {
        long start = log.startOffset();
        long end = log.endOffset();
        long offset =
                switch (dice.below(12)) {
                    case 0 -> dice.number(start - 1, end + 1);
                    case 1, 2 -> end;
                    case 3, 4, 5 -> start;
                    default -> start + dice.below((int) (end - start) + 1);
                };
        var unlimited = new Position(log, offset, Integer.MAX_VALUE);
        return new Position(log, offset, limit(List.of(unlimited)));
    }

    /// Draws a limit: a usual or extreme one, or one next to the size of the first batches.
    private int limit(List<Position> positions) {
        List<FetchedBatch> batches =
                positions.stream().flatMap(each -> each.batches().stream()).toList();
        if (dice.oneIn(2)) {
            return (int) dice.number(0, 1, MIB, MIB, Integer.MAX_VALUE, Integer.MAX_VALUE);
        }
        return dice.near(
                batches.stream()
                        .limit(dice.number(1, 2, 3, Integer.MAX_VALUE))
                        .mapToLong(FetchedBatch::sizeBytes)
                        .sum());
    }

    /// Draws the limits and the wait of a fetch, and compares the results.
    ///
    /// @param positions those of the whole session
    private Both<ObjectNode> compare(
            Request partial, List<Position> positions, Function<Side, Integer> session) {
        int bytesMax = limit(positions);
        long availableBytes =
                positions.stream()
                        .mapToLong(each -> Math.min(each.availableBytes(), each.bytesMax()))
                        .sum();
        long bytesMin =
                dice.number(
                        1,
                        bytesMax,
                        positions.getFirst().bytesMax(),
                        dice.near(availableBytes),
                        limit(positions));
        Request request =
                partial.with("maxBytes", bytesMax)
                        .with("minBytes", bytesMin)
                        .with("maxWaitMs", dice.oneIn(10) ? 0 : 10 + dice.below(30));
        long room = Math.min(bytesMax, broker.number("fetch.max.bytes")) - availableBytes;
        // A first batch may exceed the limit of its partition.
        long firstBatchBytes =
                positions.stream()
                        .flatMap(each -> each.batches().stream().limit(1))
                        .mapToLong(FetchedBatch::sizeBytes)
                        .findFirst()
                        .orElse(0);
        boolean canGrow =
                room - firstBatchBytes >= SMALL_BATCH_BYTES
                        && positions.stream()
                                .allMatch(each ->
                                        each.bytesMax() - each.availableBytes()
                                                >= SMALL_BATCH_BYTES);
        boolean isFollower = request.number("replicaId") == Side.FOLLOWER;
        Both<ObjectNode> responses =
                Waits.compare(
                        clusters,
                        comparison,
                        side -> request.with("sessionId", session.apply(side)),
                        isFollower ? Waits.FOLLOWER : Waits.CONSUMER,
                        canGrow,
                        !isFollower
                                && positions.stream()
                                        .anyMatch(each ->
                                                each.offset() > readableEnd(each.log(), request)));
        boolean isConverted = request.version() < FIRST_UNCONVERTED_VERSION;
        comparison.compare(
                request,
                comparison.exempts(Exemption.CONVERTED_FETCH, isConverted)
                        ? responses.map(response -> convertedText(response, positions, responses))
                        : responses.map(FetchSteps::text));
        return responses;
    }

    /// Returns the high watermark or the last stable offset, as the fetch's isolation level
    /// demands.
    private long readableEnd(Log log, Request fetch) {
        if (!log.hasTransactions() && (!log.isReplicated() || clusters.isFollowerUp())) {
            return log.endOffset();
        }
        boolean isCommittedOnly =
                fetch.version() >= FIRST_UNCONVERTED_VERSION && fetch.number("isolationLevel") == 1;
        Request latest =
                log.listOffsets(clusters, -1).with("isolationLevel", isCommittedOnly ? 1 : 0);
        return clusters.sides().kafka().call(latest).findPath("offset").asLong();
    }

    private static String text(ObjectNode response) {
        return Comparison.text(
                response,
                copy -> {
                    copy.remove("sessionId");
                    for (JsonNode partition : copy.findParents("records")) {
                        List<FetchedBatch> batches = FetchedBatch.of(partition.path("records"));
                        ((ObjectNode) partition).put("records", batches.toString());
                        // A consumer ignores the aborted transactions that begin after the records.
                        if (batches.isEmpty()) {
                            ((ObjectNode) partition).remove("abortedTransactions");
                        } else if (partition.path("abortedTransactions")
                                instanceof ArrayNode aborted) {
                            aborted.removeIf(each ->
                                    each.path("firstOffset").asLong()
                                            > batches.getLast().lastOffset());
                        }
                    }
                });
    }

    /// Describes the errors, and as many records from each fetch offset as both responses have.
    private static String convertedText(
            ObjectNode response, List<Position> positions, Both<ObjectNode> responses) {
        List<String> partitions = new ArrayList<>();
        for (Position position : positions) {
            Both<Integer> counts = responses.map(each -> records(each, position).size());
            ObjectNode result = result(response, position).deepCopy();
            result.put(
                    "records",
                    records(response, position)
                            .subList(0, Math.min(counts.kafka(), counts.odradek()))
                            .toString());
            partitions.add(position.log() + AccessRequest.text(result));
        }
        return partitions.toString();
    }

    private static List<FetchedBatch.Entry> records(ObjectNode response, Position position) {
        return FetchedBatch.of(result(response, position).path("records")).stream()
                .flatMap(batch -> batch.records().stream())
                .filter(entry -> entry.offset() >= position.offset())
                .distinct()
                .toList();
    }

    private static ObjectNode result(ObjectNode response, Position position) {
        return response.path("responses")
                .valueStream()
                .filter(topic -> topic.path("topic").asText().equals(position.log().topic()))
                .flatMap(topic -> topic.path("partitions").valueStream())
                .filter(each -> each.path("partitionIndex").asInt() == position.log().partition())
                .map(ObjectNode.class::cast)
                .findFirst()
                .orElseGet(response::objectNode);
    }

    private static Map<String, ?> fields(List<Position> positions, int fetcher) {
        return Map.of(
                "replicaId", fetcher,
                "replicaState", Map.of("replicaId", fetcher),
                "topics", topics(positions));
    }

    private static List<?> topics(List<Position> positions) {
        return positions.stream()
                .map(each ->
                        each.log()
                                .inTopics(
                                        Map.of(
                                                "partition", each.log().partition(),
                                                "fetchOffset", each.offset(),
                                                "partitionMaxBytes", each.bytesMax()))
                                .getFirst())
                .toList();
    }
}
