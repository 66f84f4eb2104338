package dev.odradek.broker.replica;

import dev.odradek.broker.fetch.PipelineTags.Receipt;
import dev.odradek.broker.fetch.PipelineTags.SentRange;
import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.codec.BufferedRecords;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.FetchResponse;
import dev.odradek.wire.message.FetchResponse.PartitionData;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Counts the fetches of a [ReplicaCluster], and checks the invariants that show on the wire.
final class FetchTraffic {
    /// In a pipelined session, a partition's records continue exactly where the previous ones
    /// ended, until it leaves the session.
    static final NamedInvariant RECORDS_SENT_ONCE = NamedInvariant.of("RecordsSentOnce");

    /// The records in flight to a broker exceed its budget by at most one response per connection.
    static final NamedInvariant BYTES_IN_FLIGHT_BOUNDED = NamedInvariant.of("BytesInFlightBounded");

    static final NamedInvariant FETCHES_IN_FLIGHT_BOUNDED =
            NamedInvariant.of("FetchesInFlightBounded");

    long requests;
    long sentBytes;

    private final List<Connection> connections = new ArrayList<>();
    // Production code would catch an exception of its channel.
    private @Nullable ViolationException violation;

    Connection open(ReplicaNode follower) {
        var connection = new Connection(follower);
        connections.add(connection);
        return connection;
    }

    /// Throws the first violation so far.
    void check() {
        if (violation != null) {
            throw violation;
        }
    }

    static long sizeBytes(FetchResponse response) {
        return partitions(response)
                .mapToLong(data -> BufferedRecords.bufferOf(data.records()).readableBytes())
                .sum();
    }

    private static Stream<PartitionData> partitions(FetchResponse response) {
        return response.responses().stream().flatMap(topic -> topic.partitions().stream());
    }

    final class Connection {
        private final ReplicaNode follower;
        private final Map<Integer, Long> nextOffsets = new HashMap<>();
        private int fetches;
        private long bytesInFlight;
        private long lastBytes;

        private Connection(ReplicaNode follower) {
            this.follower = follower;
        }

        void onRequest() {
            requests++;
            fetches++;
            require(
                    fetches <= FetchWindow.DEPTH_MAX + 1,
                    FETCHES_IN_FLIGHT_BOUNDED,
                    fetches + " fetches are in flight");
        }

        void onArrival(FetchRequest request) {
            if (request.sessionEpoch() == 0) {
                nextOffsets.clear();
            }
            request.forgottenTopicsData()
                    .forEach(topic -> topic.partitions().forEach(nextOffsets::remove));
        }

        void onSent(FetchResponse response) {
            long sizeBytes = sizeBytes(response);
            sentBytes += sizeBytes;
            if (sizeBytes > 0 && Receipt.find(response) != null) {
                bytesInFlight += sizeBytes;
                lastBytes = sizeBytes;
                long aheadBytes =
                        connections.stream()
                                .filter(each -> each.follower.id == follower.id)
                                .mapToLong(each -> Math.max(0, each.bytesInFlight - each.lastBytes))
                                .sum();
                require(
                        aheadBytes <= follower.fetching.pipelineBytesMax(),
                        BYTES_IN_FLIGHT_BOUNDED,
                        aheadBytes + " bytes are sent ahead");
                partitions(response).forEach(this::checkSequence);
            }
        }

        private void checkSequence(PartitionData data) {
            if (SentRange.find(data) instanceof SentRange range) {
                Long expected = nextOffsets.put(data.partitionIndex(), range.nextOffset());
                require(
                        expected == null || expected == range.fromOffset(),
                        RECORDS_SENT_ONCE,
                        range + " follows offset " + expected);
            }
        }

        void onReceived(FetchResponse response) {
            fetches--;
            if (Receipt.find(response) != null) {
                bytesInFlight -= sizeBytes(response);
            }
        }

        void onReset() {
            fetches = 0;
            bytesInFlight = 0;
            nextOffsets.clear();
        }

        private void require(boolean holds, NamedInvariant invariant, String detail) {
            if (!holds && violation == null) {
                violation =
                        new ViolationException(invariant, "follower %d: %s", follower.id, detail);
            }
        }
    }
}
