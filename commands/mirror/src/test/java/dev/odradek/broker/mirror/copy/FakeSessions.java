package dev.odradek.broker.mirror.copy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.FetchRequest.FetchPartition;
import dev.odradek.wire.message.FetchResponse.PartitionData;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The fetch sessions of [FakeBrokers].
final class FakeSessions {
    /// A session, or a single request if the ID is 0.
    static final class Session {
        private final Map<Integer, FetchPartition> partitions = new LinkedHashMap<>();
        private final Map<Integer, List<Long>> reported = new HashMap<>();
        int id;
        Uuid topicId = Uuid.ZERO;
        private int epoch;

        Collection<FetchPartition> partitions() {
            return partitions.values();
        }

        /// Returns the results that a response must include.
        List<PartitionData> changes(List<PartitionData> results) {
            var changes = new ArrayList<PartitionData>();
            for (PartitionData each : results) {
                var offsets = List.of(each.logStartOffset(), each.highWatermark());
                if (!offsets.equals(reported.put(each.partitionIndex(), offsets))
                        || each.errorCode() != 0
                        || each.preferredReadReplica() >= 0
                        || (each.records() != null && each.records().sizeBytes() > 0)) {
                    changes.add(each);
                }
            }
            return changes;
        }
    }

    int capacity = Integer.MAX_VALUE;

    private final Map<Integer, Session> sessions = new HashMap<>();
    private int lastId;

    /// Applies a request to its session. Returns null if that is evicted.
    @Nullable Session open(FetchRequest request) {
        Session session =
                request.sessionEpoch() > 0 ? sessions.get(request.sessionId()) : new Session();
        if (session == null) {
            return null;
        }
        if (request.sessionEpoch() > 0) {
            assertThat(request.sessionEpoch()).isEqualTo(++session.epoch);
        } else {
            sessions.remove(request.sessionId());
        }
        if (request.sessionEpoch() == 0 && sessions.size() < capacity) {
            session.id = ++lastId;
            sessions.put(session.id, session);
        }
        for (var topic : request.topics()) {
            session.topicId = topic.topicId();
            topic.partitions().forEach(each -> session.partitions.put(each.partition(), each));
        }
        for (var topic : request.forgottenTopicsData()) {
            topic.partitions().forEach(session.partitions::remove);
            topic.partitions().forEach(session.reported::remove);
        }
        return session;
    }

    void evictAll() {
        sessions.clear();
    }
}
