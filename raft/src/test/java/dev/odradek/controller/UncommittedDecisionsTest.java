package dev.odradek.controller;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.metadata.ConfigResource;
import dev.odradek.sim.Seeds;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.message.AllocateProducerIdsRequest;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.CreatePartitionsRequest;
import dev.odradek.wire.message.CreatePartitionsRequest.CreatePartitionsTopic;
import dev.odradek.wire.message.CreateTopicsRequest;
import dev.odradek.wire.message.CreateTopicsRequest.CreatableTopic;
import dev.odradek.wire.message.DeleteTopicsRequest;
import dev.odradek.wire.message.IncrementalAlterConfigsRequest;
import dev.odradek.wire.message.IncrementalAlterConfigsRequest.AlterConfigsResource;
import dev.odradek.wire.message.IncrementalAlterConfigsRequest.AlterableConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Compares a controller that decides on uncommitted records, and sometimes loses them, with one
/// that commits each change before the next request and never receives the lost requests. [Seeds]
/// describes the options.
class UncommittedDecisionsTest {
    private static final int BROKER = 1;
    private static final int STEPS = 200;

    /// A request and its response from the controller that runs ahead.
    ///
    /// @param outcome the part of a response that contains no random topic ID
    private record Exchange<Q extends Message, R extends Message>(
            Api<Q, R> api,
            int version,
            Q request,
            Function<R, Object> outcome,
            AtomicReference<@Nullable R> response) {
        void assertResponseOf(TestCluster plain) {
            assertOutcomeOf(plain.submit(api, version, request).get());
        }

        void assertFailed() {
            assertOutcomeOf(api.errorReply(request, (short) version, ErrorCode.NOT_CONTROLLER));
        }

        private void assertOutcomeOf(@Nullable R expected) {
            assertThat(outcome.apply(requireNonNull(response.get())))
                    .as("%s", request)
                    .isEqualTo(outcome.apply(requireNonNull(expected)));
        }
    }

    @Test
    void respondsAsIfEachChangeWereCommittedFirst() {
        Seeds.forEach(5, UncommittedDecisionsTest::compare);
    }

    private static void compare(long seed) {
        var random = new Random(seed);
        var ahead = TestCluster.fresh().brokers(BROKER);
        var plain = TestCluster.fresh().brokers(BROKER);
        ahead.autoCommit = false;
        List<Exchange<?, ?>> open = new ArrayList<>();
        for (int step = 0; step < STEPS; step++) {
            open.add(submit(ahead, random));
            switch (random.nextInt(10)) {
                case 0, 1 -> {
                    ahead.log.commitAll(ahead.controller);
                    ahead.settle();
                }
                case 2 -> {
                    // Only the requests that have no response yet may fail.
                    compareCompleted(open, plain);
                    failOver(ahead);
                    open.forEach(Exchange::assertFailed);
                    open.clear();
                }
                default -> {}
            }
            compareCompleted(open, plain);
            assertThat(topics(ahead)).isEqualTo(topics(plain));
        }
    }

    private static void compareCompleted(List<Exchange<?, ?>> open, TestCluster plain) {
        while (!open.isEmpty() && open.getFirst().response().get() != null) {
            open.removeFirst().assertResponseOf(plain);
        }
    }

    /// Truncates the uncommitted records, and elects the same controller again.
    private static void failOver(TestCluster cluster) {
        int epoch = cluster.log.epoch;
        cluster.loseLeadership(epoch + 1);
        cluster.log.uncommitted.clear();
        cluster.log.end = cluster.image().provenance().offset() + 1;
        cluster.lead(epoch + 2);
    }

    /// Returns the committed partition count and configs of each topic.
    private static Map<String, String> topics(TestCluster cluster) {
        Map<String, String> topics = new TreeMap<>();
        cluster.image()
                .topics()
                .byName()
                .forEach((name, topic) ->
                        topics.put(
                                name,
                                topic.partitions().size()
                                        + " "
                                        + cluster.image().configs().ofTopic(name)));
        return topics;
    }

    private static Exchange<?, ?> submit(TestCluster cluster, Random random) {
        String name = "t" + random.nextInt(2);
        int count = 1 + random.nextInt(5);
        return switch (random.nextInt(5)) {
            case 0 -> {
                var topic =
                        new CreatableTopic()
                                .name(name)
                                .numPartitions(count)
                                .replicationFactor((short) 1);
                var request = new CreateTopicsRequest().topics(List.of(topic));
                yield submit(
                        cluster,
                        Apis.CREATE_TOPICS,
                        7,
                        request,
                        r -> r.topics().getFirst().errorCode());
            }
            case 1 -> {
                var request = new DeleteTopicsRequest().topicNames(List.of(name));
                yield submit(
                        cluster,
                        Apis.DELETE_TOPICS,
                        5,
                        request,
                        r -> r.responses().getFirst().errorCode());
            }
            case 2 -> {
                var topic = new CreatePartitionsTopic().name(name).count(count).assignments(null);
                var request = new CreatePartitionsRequest().topics(List.of(topic));
                yield submit(cluster, Apis.CREATE_PARTITIONS, 3, request, r -> r);
            }
            case 3 -> {
                var config = new AlterableConfig().name("retention.ms").value("" + count);
                var resource =
                        new AlterConfigsResource()
                                .resourceType(ConfigResource.Type.TOPIC.code())
                                .resourceName(name)
                                .configs(List.of(config));
                var request = new IncrementalAlterConfigsRequest().resources(List.of(resource));
                yield submit(cluster, Apis.INCREMENTAL_ALTER_CONFIGS, 1, request, r -> r);
            }
            default -> {
                var request =
                        new AllocateProducerIdsRequest()
                                .brokerId(BROKER)
                                .brokerEpoch(cluster.broker(BROKER).epoch());
                yield submit(cluster, Apis.ALLOCATE_PRODUCER_IDS, 0, request, r -> r);
            }
        };
    }

    private static <Q extends Message, R extends Message> Exchange<Q, R> submit(
            TestCluster cluster,
            Api<Q, R> api,
            int version,
            Q request,
            Function<R, Object> outcome) {
        return new Exchange<>(
                api, version, request, outcome, cluster.submit(api, version, request));
    }
}
