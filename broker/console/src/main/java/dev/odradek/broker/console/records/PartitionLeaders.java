package dev.odradek.broker.console.records;

import dev.odradek.base.time.Clock;
import dev.odradek.broker.console.cluster.BrokerCall;
import dev.odradek.broker.console.cluster.ConsoleNode;
import dev.odradek.broker.console.cluster.ConsoleUser;
import dev.odradek.broker.console.cluster.NodeRequests;
import dev.odradek.broker.console.cluster.Offsets;
import dev.odradek.broker.console.json.ConsoleException;
import dev.odradek.broker.console.json.Input;
import dev.odradek.broker.fetch.DamageTag;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.metadata.TopicImage;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.json.JsonObject;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.FetchRequest.FetchPartition;
import dev.odradek.wire.message.FetchRequest.FetchTopic;
import dev.odradek.wire.message.FetchResponse;
import dev.odradek.wire.message.FetchResponse.PartitionData;
import dev.odradek.wire.message.ListOffsetsResponse;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/// Sends one user's requests to the leaders of a topic's partitions, in parallel. A leader that is
/// missing or slow fails only its own partitions.
///
/// Serves one console request. Blocks, so it must not be used on an event loop.
public final class PartitionLeaders {
    /// How long a partition is awaited while there are others to show.
    static final long SHORT_TIMEOUT_MS = 5_000;

    static final long LONG_TIMEOUT_MS = 15_000;

    /// The maximum time that a fetch waits on another broker. It is short because the fetches of
    /// other console users queue behind it once all connections to that broker are busy.
    private static final int REMOTE_WAIT_MS_MAX = 500;

    /// A fetch that returns nothing is repeated at once, so the broker delays it a little.
    private static final int EMPTY_FETCH_WAIT_MS = 100;

    private static final byte READ_UNCOMMITTED = 0;
    private static final byte READ_COMMITTED = 1;
    private static final int NO_SESSION_EPOCH = -1;

    private final ConsoleNode node;
    private final NodeRequests requests;
    private final ConsoleUser user;
    private final TopicImage topic;
    private final Map<Integer, ConsoleException> failures = new TreeMap<>();

    /// The part of a fetch that concerns one partition.
    ///
    /// @param isCommitted whether to stop at the last stable offset and list aborted transactions
    record Fetch(int partition, long offset, int bytesMax, boolean isCommitted) {}

    private record Call<R extends Message>(List<Integer> partitions, BrokerCall<R> call) {}

    public PartitionLeaders(
            ConsoleNode node, NodeRequests requests, ConsoleUser user, TopicImage topic) {
        this.node = node;
        this.requests = requests;
        this.user = user;
        this.topic = topic;
    }

    /// Returns the partition that the input selects, or else all partitions.
    List<Integer> partitions(Input input) {
        return input.has("partition")
                ? List.of((int) input.number("partition", 0, Integer.MAX_VALUE))
                : topic.partitions().keySet().stream().sorted().toList();
    }

    Clock clock() {
        return node.clock();
    }

    /// The time until the user's quota allows the next request, or 0.
    long throttledMs() {
        return user.throttledMs();
    }

    /// Whether the partition could not be read. No further request includes it.
    boolean hasFailed(int partition) {
        return failures.containsKey(partition);
    }

    void fail(int partition, ConsoleException reason) {
        failures.putIfAbsent(partition, reason);
    }

    /// Fails a partition with the error code of a response.
    void fail(int partition, ErrorCode error) {
        String reason =
                error == ErrorCode.KAFKA_STORAGE_ERROR
                        ? "its disk or remote storage failed; see the log of its leader"
                        : error.message();
        fail(
                partition,
                ConsoleException.of(error, "Cannot read " + describe(partition) + ": " + reason));
    }

    String describe(int partition) {
        return "partition " + partition + " of " + topic.name();
    }

    /// Returns the first offsets at or after a timestamp, omitting partitions that have no such
    /// record or that fail.
    ///
    /// @param timestampMs a timestamp, or one of the constants of [OffsetForTime]
    /// @throws ConsoleException if the user has exceeded a quota
    Map<Integer, Long> offsetsAt(Collection<Integer> partitions, long timestampMs) {
        List<Call<ListOffsetsResponse>> calls =
                send(
                        partitions,
                        Apis.LIST_OFFSETS,
                        led -> Offsets.request(topic, led, timestampMs));
        // A lookup by timestamp may have to download indexes from remote storage.
        long timeoutMs = timestampMs >= 0 ? LONG_TIMEOUT_MS : timeoutMs(calls);
        var offsets = new HashMap<Integer, Long>();
        for (ListOffsetsResponse response : await(calls, timeoutMs, true).values()) {
            for (var partition : response.topics().getFirst().partitions()) {
                if (partition.errorCode() != 0) {
                    fail(partition.partitionIndex(), ErrorCode.of(partition.errorCode()));
                } else if (partition.offset() >= 0) {
                    offsets.put(partition.partitionIndex(), partition.offset());
                }
            }
        }
        return offsets;
    }

    /// Returns the results by partition, including those with an error code. It omits partitions
    /// whose leader fails, and those that a quota holds back.
    Map<Integer, PartitionData> fetch(List<Fetch> fetches) {
        var calls = new ArrayList<Call<FetchResponse>>();
        for (boolean isCommitted : List.of(true, false)) {
            var group = new LinkedHashMap<Integer, Fetch>();
            fetches.stream()
                    .filter(each -> each.isCommitted() == isCommitted)
                    .forEach(each -> group.put(each.partition(), each));
            calls.addAll(
                    send(
                            group.keySet(),
                            Apis.FETCH,
                            led ->
                                    request(
                                            led.stream().map(group::get).toList(),
                                            EMPTY_FETCH_WAIT_MS)));
        }
        var results = new HashMap<Integer, PartitionData>();
        await(calls, timeoutMs(calls), false)
                .forEach((partitions, response) -> {
                    if (response.errorCode() != 0) {
                        partitions.forEach(each -> fail(each, ErrorCode.of(response.errorCode())));
                    }
                    for (var each : response.responses()) {
                        each.partitions().forEach(data -> results.put(data.partitionIndex(), data));
                    }
                });
        return results;
    }

    /// Whether the leader rejects a fetch at this offset.
    boolean isOutOfRange(int partition, long offset) {
        PartitionData data = fetch(List.of(new Fetch(partition, offset, 1, false))).get(partition);
        return data != null && ErrorCode.of(data.errorCode()) == ErrorCode.OFFSET_OUT_OF_RANGE;
    }

    /// Fails a partition whose fetches keep returning nothing.
    void failAsStalled(int partition) {
        fail(
                partition,
                ConsoleException.of(
                        ErrorCode.REQUEST_TIMED_OUT,
                        "The records of %s have not arrived from its disk or from remote storage yet; try again"
                                .formatted(describe(partition))));
    }

    /// Waits without blocking a thread until there are records at the offsets, or until `waitMs`
    /// have passed. The future completes on a worker.
    CompletableFuture<?> awaitRecords(Map<Integer, Long> offsets, int waitMs) {
        Map<Integer, List<Integer>> byLeader = byLeader(offsets.keySet());
        boolean isLocal = byLeader.keySet().equals(Set.of(node.nodeId()));
        int thisWaitMs = isLocal ? waitMs : Math.min(waitMs, REMOTE_WAIT_MS_MAX);
        var waits = new ArrayList<CompletableFuture<?>>();
        byLeader.forEach((leader, led) -> {
            List<Fetch> fetches =
                    led.stream()
                            .map(each -> new Fetch(each, offsets.getOrDefault(each, 0L), 1, false))
                            .toList();
            waits.add(
                    requests.callAsync(
                            leader, user, Apis.FETCH, request(fetches, thisWaitMs), thisWaitMs));
        });
        if (waits.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        // The first response ends the wait, so that a slow leader cannot prolong it. The read that
        // follows reports any failure.
        return requests.onWorker(CompletableFuture.anyOf(waits.toArray(CompletableFuture[]::new)));
    }

    /// @param fetches not empty, and all with the same isolation level
    private FetchRequest request(List<Fetch> fetches, int waitMs) {
        var fetchTopic = new FetchTopic().topic(topic.name()).topicId(topic.id());
        for (Fetch fetch : fetches) {
            fetchTopic
                    .partitions()
                    .add(
                            new FetchPartition()
                                    .partition(fetch.partition())
                                    .fetchOffset(fetch.offset())
                                    .partitionMaxBytes(fetch.bytesMax()));
        }
        var request =
                new FetchRequest()
                        .maxWaitMs(waitMs)
                        .minBytes(1)
                        .maxBytes(fetches.stream().mapToInt(Fetch::bytesMax).sum())
                        .isolationLevel(
                                fetches.getFirst().isCommitted()
                                        ? READ_COMMITTED
                                        : READ_UNCOMMITTED)
                        .sessionEpoch(NO_SESSION_EPOCH);
        request.topics().add(fetchTopic);
        request.unknownTaggedFields(DamageTag.request());
        return request;
    }

    private <Q extends Message, R extends Message> List<Call<R>> send(
            Collection<Integer> partitions, Api<Q, R> api, Function<List<Integer>, Q> request) {
        var calls = new ArrayList<Call<R>>();
        byLeader(partitions)
                .forEach((leader, led) ->
                        calls.add(
                                new Call<>(
                                        led,
                                        new BrokerCall<>(
                                                requests, user, leader, api, request.apply(led)))));
        return calls;
    }

    /// Groups the partitions by leader, and fails those without one.
    ///
    /// @throws ConsoleException if a partition does not exist
    private Map<Integer, List<Integer>> byLeader(Collection<Integer> partitions) {
        var available = new ArrayList<Integer>();
        for (int partition : partitions) {
            PartitionRegistration registration = topic.partition(partition);
            if (registration != null && !registration.hasLeader()) {
                fail(partition, Offsets.noLeader(topic, partition, registration));
            } else if (!hasFailed(partition)) {
                available.add(partition);
            }
        }
        return Offsets.byLeader(topic, available);
    }

    private static long timeoutMs(List<?> calls) {
        return calls.size() > 1 ? SHORT_TIMEOUT_MS : LONG_TIMEOUT_MS;
    }

    /// Returns the responses, keyed by the partitions of their requests.
    ///
    /// @param needsAll whether to throw if a quota has held back a request
    private <R extends Message> Map<List<Integer>, R> await(
            List<Call<R>> calls, long timeoutMs, boolean needsAll) {
        var deadline = new Deadline(clock(), timeoutMs);
        var responses = new HashMap<List<Integer>, R>();
        ConsoleException throttled = null;
        for (Call<R> each : calls) {
            try {
                responses.put(each.partitions(), each.call().await(deadline.remainingMs()));
            } catch (ConsoleException e) {
                if (e.is(ErrorCode.THROTTLING_QUOTA_EXCEEDED)) {
                    throttled = e;
                } else {
                    each.partitions().forEach(partition -> fail(partition, e));
                }
            }
        }
        if (needsAll && throttled != null) {
            throw throttled;
        }
        return responses;
    }

    /// Describes the partitions that could not be read, for a response.
    List<JsonObject> unavailable() {
        var list = new ArrayList<JsonObject>();
        failures.forEach((partition, reason) ->
                list.add(
                        new JsonObject()
                                .with("partition", partition)
                                .with("error", reason.error())
                                .with("message", reason.text())));
        return list;
    }

    /// @throws ConsoleException if none of the `count` requested partitions could be read
    void requireAny(int count) {
        if (count > 0 && failures.size() == count) {
            throw failures.values().iterator().next();
        }
    }
}
