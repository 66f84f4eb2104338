package dev.odradek.broker.simulation.workload.mirror;

import dev.odradek.broker.simulation.cluster.SimCluster;
import dev.odradek.broker.simulation.workload.mirror.SourceCluster.Topic;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.BufferedRecords;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.FetchRequest.FetchPartition;
import dev.odradek.wire.message.FetchResponse;
import dev.odradek.wire.message.FetchResponse.FetchableTopicResponse;
import dev.odradek.wire.message.FetchResponse.PartitionData;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Serves the fetches of one [SourceBroker], with fetch sessions (KIP-227) and redirects to a
/// follower (KIP-392). It also evicts sessions, throttles fetches and withholds records.
final class SourceFetches {
    private static final int BATCHES_MAX = 12;
    private static final int FIRST_VERSION_WITH_REDIRECTS = 11;
    private static final int THROTTLE_MS_MAX = 300;

    /// A fetch that has been applied to its session.
    interface Fetch {
        /// Returns null if the fetch has nothing to return, and may wait longer.
        @Nullable FetchResponse poll(boolean isExpired);
    }

    /// A request names a topic by either its name or its ID, depending on the version.
    private record Key(String topic, Uuid topicId, int partition) {}

    /// A session, or a single request if the ID is 0.
    private static final class Session {
        final Map<Key, FetchPartition> positions = new LinkedHashMap<>();
        final Map<Key, List<Long>> reportedOffsets = new HashMap<>();
        int id;
        int epoch;
    }

    private final SimCluster cluster;
    private final SourceCluster source;
    private final SourceResponses responses;
    private final int brokerId;
    private final SplittableRandom random;
    private final Map<Integer, Session> sessions = new TreeMap<>();
    private final boolean allowsSessions;
    private int lastSessionId;

    SourceFetches(
            SimCluster cluster, SourceCluster source, SourceResponses responses, int brokerId) {
        this.cluster = cluster;
        this.source = source;
        this.responses = responses;
        this.brokerId = brokerId;
        this.random = cluster.newRandom();
        this.allowsSessions = random.nextInt(4) > 0;
    }

    Fetch begin(FetchRequest request, short version) {
        boolean isIncremental = request.sessionEpoch() > 0;
        if (isIncremental && strikes(40) && sessions.remove(request.sessionId()) != null) {
            cluster.events.count(MirrorEvent.FETCH_SESSION_EVICTED);
        }
        Session session = isIncremental ? sessions.get(request.sessionId()) : open(request);
        if (session == null) {
            return _ -> failed(ErrorCode.FETCH_SESSION_ID_NOT_FOUND);
        }
        if (isIncremental) {
            if (request.sessionEpoch() != session.epoch + 1) {
                return _ -> failed(ErrorCode.INVALID_FETCH_SESSION_EPOCH);
            }
            session.epoch++;
            cluster.events.count(MirrorEvent.FETCH_SESSION_USED);
        }
        update(session, request);
        if (strikes(50)) {
            int throttleMs = random.nextInt(1, THROTTLE_MS_MAX);
            return _ ->
                    new FetchResponse()
                            .sessionId(isIncremental ? session.id : 0)
                            .throttleTimeMs(throttleMs);
        }
        return isExpired -> read(session, version, isExpired || request.minBytes() == 0);
    }

    private boolean strikes(int oneIn) {
        return !source.isFrozen() && random.nextInt(oneIn) == 0;
    }

    private static FetchResponse failed(ErrorCode error) {
        return new FetchResponse().errorCode(error.code());
    }

    private Session open(FetchRequest request) {
        sessions.remove(request.sessionId());
        var session = new Session();
        if (allowsSessions && request.sessionEpoch() == 0) {
            session.id = ++lastSessionId;
            sessions.put(session.id, session);
        }
        return session;
    }

    private static void update(Session session, FetchRequest request) {
        for (var topic : request.topics()) {
            for (FetchPartition each : topic.partitions()) {
                session.positions.put(
                        new Key(topic.topic(), topic.topicId(), each.partition()), each);
            }
        }
        for (var topic : request.forgottenTopicsData()) {
            for (int partition : topic.partitions()) {
                var key = new Key(topic.topic(), topic.topicId(), partition);
                session.positions.remove(key);
                session.reportedOffsets.remove(key);
            }
        }
    }

    private @Nullable FetchResponse read(Session session, short version, boolean isDue) {
        var results = new LinkedHashMap<Key, PartitionData>();
        session.positions.forEach(
                (key, position) -> results.put(key, read(key, position, version)));
        if (!isDue && results.values().stream().noneMatch(SourceFetches::endsTheWait)) {
            return null;
        }
        var response = new FetchResponse().sessionId(session.id);
        results.forEach((key, result) -> {
            var offsets = List.of(result.logStartOffset(), result.highWatermark());
            if (!offsets.equals(session.reportedOffsets.put(key, offsets)) || endsTheWait(result)) {
                response.responses()
                        .add(
                                new FetchableTopicResponse()
                                        .topic(key.topic)
                                        .topicId(key.topicId)
                                        .partitions(List.of(result)));
            }
        });
        return response;
    }

    private static boolean endsTheWait(PartitionData result) {
        return result.errorCode() != 0
                || result.preferredReadReplica() >= 0
                || (result.records() != null && result.records().sizeBytes() > 0);
    }

    private PartitionData read(Key key, FetchPartition request, short version) {
        var result =
                new PartitionData()
                        .partitionIndex(key.partition)
                        .highWatermark(-1)
                        .records(new BufferedRecords(Unpooled.EMPTY_BUFFER));
        String topic =
                source.topics.values().stream()
                        .filter(each -> each.id().equals(key.topicId))
                        .map(Topic::name)
                        .findFirst()
                        .orElse(key.topic);
        SourceLog log = source.log(topic, key.partition);
        ErrorCode error =
                topic.isEmpty()
                        ? ErrorCode.UNKNOWN_TOPIC_ID
                        : responses.errorOf(log, request.currentLeaderEpoch());
        boolean prefersFollower = source.redirects && version >= FIRST_VERSION_WITH_REDIRECTS;
        boolean servesAsFollower = prefersFollower && error == ErrorCode.NOT_LEADER_OR_FOLLOWER;
        if (log == null || (error != ErrorCode.NONE && !servesAsFollower)) {
            return result.errorCode(error.code());
        }
        if (request.fetchOffset() < log.start || request.fetchOffset() > log.end) {
            return result.errorCode(ErrorCode.OFFSET_OUT_OF_RANGE.code());
        }
        result.highWatermark(log.highWatermark)
                .lastStableOffset(log.lastStableOffset())
                .logStartOffset(log.start);
        if (prefersFollower && !servesAsFollower) {
            cluster.events.count(MirrorEvent.FETCH_REDIRECTED);
            return result.preferredReadReplica((brokerId + 1) % SourceCluster.BROKERS);
        }
        if (cluster.clock.monotonicMs() < log.withheldUntilMs) {
            cluster.events.count(MirrorEvent.RECORDS_WITHHELD);
            return result;
        }
        int count = random.nextInt(1, BATCHES_MAX);
        int wholeBytes = log.read(request.fetchOffset(), count).readableBytes();
        ByteBuf records = log.read(request.fetchOffset(), count + 1);
        // The size limit may cut the last batch.
        records.writerIndex(random.nextInt(wholeBytes, records.writerIndex() + 1));
        return result.records(new BufferedRecords(records));
    }
}
