package dev.odradek.broker.metrics.lag;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.client.BrokerClient;
import dev.odradek.broker.metadata.TestCluster;
import dev.odradek.broker.peer.PeerChannel;
import dev.odradek.broker.peer.PeerOutcome;
import dev.odradek.sim.SimClock;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.message.ListOffsetsRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class LeaderRangesTest {
    @Test
    void doesNotRepeatADeniedRequest() {
        var leader = new DenyingLeader();
        var cluster = new TestCluster().broker(1, "PLAINTEXT");
        var client = new BrokerClient(cluster.view()::image, "PLAINTEXT", (_, _) -> leader, 1);
        var denied = new DeniedTopics(new SimClock(), "Describe", "lag");
        List<PartitionRoute> routes = List.of(new ModelLog(0, 1).route());
        var results = new ArrayList<Map<TopicPartition, ReadableRange>>();

        LeaderRanges.request(client, 1, routes, denied, results::add);
        assertThat(leader.requests).isNotEmpty().allMatch(each -> each.replicaId() == -1);
        leader.requests.clear();
        LeaderRanges.request(client, 1, routes, denied, results::add);

        assertThat(leader.requests).isEmpty();
        assertThat(results).containsExactly(Map.of(), Map.of());
    }

    private static final class DenyingLeader implements PeerChannel {
        final List<ListOffsetsRequest> requests = new ArrayList<>();

        @Override
        public <Q extends Message, R extends Message> void send(
                Api<Q, R> api,
                RequestBuilder<Q> builder,
                int timeoutMs,
                Consumer<PeerOutcome<R>> onDone) {
            short version = api.highestVersion();
            Q request = builder.build(version);
            requests.add((ListOffsetsRequest) request);
            R response = api.errorReply(request, version, ErrorCode.TOPIC_AUTHORIZATION_FAILED);
            onDone.accept(new PeerOutcome.Responded<>(response, version));
        }

        @Override
        public TaskQueue loop() {
            throw new UnsupportedOperationException();
        }

        @Override
        public void close() {}
    }
}
