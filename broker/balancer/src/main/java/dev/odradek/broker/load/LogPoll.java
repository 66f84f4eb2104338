package dev.odradek.broker.load;

import dev.odradek.base.task.TaskExecutor;
import dev.odradek.broker.client.BrokerClient;
import dev.odradek.broker.client.RequestFailedException;
import dev.odradek.log.OffsetForTime;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.ListOffsetsMessages;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.DescribeLogDirsRequest;
import dev.odradek.wire.message.DescribeLogDirsResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/// One measurement of another broker's logs, for the balancer or the console, with requests that
/// every Kafka release serves: one DescribeLogDirs, then ListOffsets in pages. At most one request
/// is in flight.
///
/// @param executor runs all callbacks, because responses can be large
/// @param onFailure called instead of a method's callback, also for the error code of a
///   DescribeLogDirs response
public record LogPoll(
        BrokerClient client,
        int brokerId,
        TaskExecutor executor,
        Consumer<RequestFailedException> onFailure) {
    /// The timeout that the client should have.
    public static final int TIMEOUT_MS = 10_000;

    /// Limits the time for which one request occupies a thread of the other broker.
    private static final int PARTITIONS_PER_REQUEST = 1_000;

    /// The start and end offsets of a log.
    public record Offsets(long start, long end) {}

    public void describe(DescribeLogDirsRequest request, Consumer<DescribeLogDirsResponse> then) {
        send(
                Apis.DESCRIBE_LOG_DIRS,
                request,
                response -> {
                    ErrorCode error = ErrorCode.of(response.errorCode());
                    if (error == ErrorCode.NONE) {
                        then.accept(response);
                    } else {
                        onFailure.accept(
                                new RequestFailedException(
                                        error, "DescribeLogDirs returned " + error));
                    }
                });
    }

    /// Lists offsets, omitting the partitions for which the broker returns an error.
    ///
    /// @param replicaId one of [dev.odradek.wire.ReplicaIds]
    /// @param denied the topics to skip, to which those that the broker denies are added
    public void listOffsets(
            int replicaId,
            List<TopicPartition> partitions,
            Set<String> denied,
            Consumer<Map<TopicPartition, Offsets>> then) {
        var found = new HashMap<TopicPartition, Offsets>();
        new Pages(this, replicaId, partitions.iterator(), denied, found)
                .listRemaining(() -> then.accept(found));
    }

    private record Pages(
            LogPoll poll,
            int replicaId,
            Iterator<TopicPartition> remaining,
            Set<String> denied,
            Map<TopicPartition, Offsets> found) {

        void listRemaining(Runnable then) {
            var page = new ArrayList<TopicPartition>();
            while (remaining.hasNext() && page.size() < PARTITIONS_PER_REQUEST) {
                TopicPartition next = remaining.next();
                if (!denied.contains(next.topic())) {
                    page.add(next);
                }
            }
            if (page.isEmpty()) {
                then.run();
                return;
            }
            // The start offsets are listed first, so that none is after its end offset.
            list(
                    page,
                    OffsetForTime.EARLIEST,
                    starts ->
                            list(
                                    page,
                                    OffsetForTime.LATEST,
                                    ends -> {
                                        add(page, starts, ends);
                                        listRemaining(then);
                                    }));
        }

        private void list(
                List<TopicPartition> page,
                long timestamp,
                Consumer<Map<TopicPartition, Long>> then) {
            poll.send(
                    Apis.LIST_OFFSETS,
                    ListOffsetsMessages.request(replicaId, page, timestamp),
                    response -> then.accept(ListOffsetsMessages.offsets(response, denied::add)));
        }

        private void add(
                List<TopicPartition> page,
                Map<TopicPartition, Long> starts,
                Map<TopicPartition, Long> ends) {
            for (TopicPartition each : page) {
                if (starts.get(each) instanceof Long start && ends.get(each) instanceof Long end) {
                    found.put(each, new Offsets(start, end));
                }
            }
        }
    }

    private <Q extends Message, R extends Message> void send(
            Api<Q, R> api, Q request, Consumer<R> onResponse) {
        client.optional()
                .send(
                        brokerId,
                        api,
                        request,
                        response -> executor.tryExecute(() -> onResponse.accept(response)),
                        e -> executor.tryExecute(() -> onFailure.accept(e)));
    }
}
