package dev.odradek.broker.sizes;

import static dev.odradek.broker.sizes.Calls.each;

import dev.odradek.broker.RunningNode;
import dev.odradek.broker.sizes.Wire.Call;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.ApiVersionsRequest;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.BrokerHeartbeatRequest;
import dev.odradek.wire.message.BrokerRegistrationRequest;
import dev.odradek.wire.message.ListGroupsRequest;
import dev.odradek.wire.message.ListTransactionsRequest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;

/// Fills a node through its ports. Most topics are on a second broker, which is only registered.
final class Population implements AutoCloseable {
    static final int PARTITIONS_PER_TOPIC = 25;
    static final int OFFSETS_PER_GROUP = 100;

    /// A topic with one partition, and no other use.
    static final String PROBE = "probe";

    private static final int MEMBERS_PER_GROUP = 10;
    private static final int OTHER_BROKER = 2;
    private static final long SEGMENT_MS = 3_600_000;

    private final Site site;
    private final Wire wire;
    private final Map<Dimension, Integer> counts = new EnumMap<>(Dimension.class);
    private final List<Wire> connections = new ArrayList<>();
    private final long startMs = System.currentTimeMillis() - 20 * SEGMENT_MS;

    /// Creates the internal topics, and a few items of each dimension.
    Population(Site site) throws Exception {
        this.site = site;
        site.logIn();
        this.wire = site.connect();
        wire.call(Calls.setQuota(null));
        wire.call(Calls.createTopics(List.of(PROBE), 1, 1, Map.of()));
        wire.await(Calls.produce(PROBE, 1, -1, System.currentTimeMillis()));
        for (byte type = 0; type <= 2; type++) {
            wire.await(Calls.findCoordinator(type));
        }
        wire.await(new Call<>(Apis.LIST_GROUPS, 4, new ListGroupsRequest()));
        wire.await(new Call<>(Apis.LIST_TRANSACTIONS, 0, new ListTransactionsRequest()));
        wire.await(Calls.initProducer(PROBE));
        grow(Dimension.SUBJECTS, 1);
        registerOtherBroker();
        for (Dimension each : Dimension.values()) {
            grow(each, each == Dimension.SUBJECTS ? 1 : OFFSETS_PER_GROUP);
        }
    }

    private void registerOtherBroker() throws IOException {
        // Its address is the node's own, so that its partitions have a leader that clients can
        // name.
        var listener =
                new BrokerRegistrationRequest.Listener()
                        .name("PLAINTEXT")
                        .host("127.0.0.1")
                        .port(site.port());
        var registration =
                new BrokerRegistrationRequest()
                        .brokerId(OTHER_BROKER)
                        .clusterId(RunningNode.CLUSTER_ID)
                        .incarnationId(new Uuid(1, 1))
                        .listeners(List.of(listener))
                        .rack(null)
                        .logDirs(List.of(new Uuid(1, 2)));
        for (var feature :
                wire.call(
                                new Call<>(
                                        Apis.API_VERSIONS,
                                        4,
                                        new ApiVersionsRequest()
                                                .clientSoftwareName("sizes")
                                                .clientSoftwareVersion("1")))
                        .supportedFeatures()) {
            registration
                    .features()
                    .add(
                            new BrokerRegistrationRequest.Feature()
                                    .name(feature.name())
                                    .minSupportedVersion(feature.minVersion())
                                    .maxSupportedVersion(feature.maxVersion()));
        }
        try (var controller = new Wire(site.controllerPort())) {
            long epoch =
                    controller
                            .call(new Call<>(Apis.BROKER_REGISTRATION, 4, registration))
                            .brokerEpoch();
            controller.call(
                    new Call<>(
                            Apis.BROKER_HEARTBEAT,
                            1,
                            new BrokerHeartbeatRequest()
                                    .brokerId(OTHER_BROKER)
                                    .brokerEpoch(epoch)
                                    .currentMetadataOffset(epoch)));
        }
    }

    int count(Dimension dimension) {
        return counts.getOrDefault(dimension, 0);
    }

    /// Returns the topics on this broker. A tenth each are compacted and tiered.
    List<String> localTopics() {
        return each(0, count(Dimension.PARTITIONS) / PARTITIONS_PER_TOPIC, Population::localTopic);
    }

    static String localTopic(int number) {
        return "prod.local." + number;
    }

    static String topic(int number) {
        return "prod.events." + number;
    }

    static String group(int number) {
        return "service-" + number;
    }

    /// @param type `consumer`, `share` or `streams`
    List<String> groupsWithMembers(String type) {
        return each(
                0, count(Dimension.MEMBERS) / MEMBERS_PER_GROUP / 3, number -> type + "-" + number);
    }

    static String transactionalId(int number) {
        return "transactions-" + number;
    }

    /// Adds items until there are `until`.
    void grow(Dimension dimension, int until) throws Exception {
        int from = count(dimension);
        switch (dimension) {
            case PARTITIONS ->
                    addLocalTopics(from / PARTITIONS_PER_TOPIC, until / PARTITIONS_PER_TOPIC);
            case SEGMENTS ->
                    append(
                            from,
                            until,
                            (topic, round) ->
                                    Calls.produce(
                                            topic,
                                            PARTITIONS_PER_TOPIC,
                                            -1,
                                            startMs + 2 * SEGMENT_MS * (round + 1)));
            case TOPICS ->
                    inBatches(
                            from,
                            until,
                            names -> Calls.createTopics(names, 1, OTHER_BROKER, Map.of()));
            case ACLS -> inBatches(from, until, Calls::createAcls);
            case OFFSETS ->
                    wire.callAll(
                            from / OFFSETS_PER_GROUP,
                            until / OFFSETS_PER_GROUP,
                            number ->
                                    Calls.commit(
                                            group(number),
                                            each(
                                                    number,
                                                    number
                                                            + OFFSETS_PER_GROUP
                                                                    / PARTITIONS_PER_TOPIC,
                                                    this::anyLocalTopic),
                                            PARTITIONS_PER_TOPIC));
            case MEMBERS -> wire.callAll(from, until, this::join);
            case PRODUCERS ->
                    append(
                            from,
                            until,
                            (topic, round) ->
                                    Calls.produce(
                                            topic,
                                            PARTITIONS_PER_TOPIC,
                                            1_000_000L + from + round,
                                            System.currentTimeMillis()));
            case TRANSACTIONAL_IDS -> {
                for (int number = from; number < until; number++) {
                    wire.await(Calls.initProducer(transactionalId(number)));
                }
            }
            case CLIENT_IDS ->
                    wire.callAll(
                            from,
                            until,
                            number ->
                                    new Call<>(
                                            Apis.PRODUCE,
                                            9,
                                            Calls.produce(PROBE, 1, -1, System.currentTimeMillis())
                                                    .request(),
                                            "client-" + number));
            case CONNECTIONS -> connect(until);
            case SUBJECTS -> {
                for (int number = from; number < until; number++) {
                    site.register(topic(number));
                }
            }
        }
        counts.put(dimension, Math.max(from, until));
    }

    private String anyLocalTopic(int number) {
        return localTopic(number % (count(Dimension.PARTITIONS) / PARTITIONS_PER_TOPIC));
    }

    private void addLocalTopics(int from, int until) throws Exception {
        for (int number = from; number < until; number++) {
            var configs =
                    Map.of(
                            "segment.ms",
                            Long.toString(SEGMENT_MS),
                            "cleanup.policy",
                            number % 10 == 1 ? "compact" : "delete",
                            "remote.storage.enable",
                            Boolean.toString(number % 10 == 2));
            wire.call(
                    Calls.createTopics(
                            List.of(localTopic(number)), PARTITIONS_PER_TOPIC, 1, configs));
            wire.await(Calls.produce(localTopic(number), PARTITIONS_PER_TOPIC, -1, startMs));
        }
    }

    /// Appends to the local topics in turn, with one item for each partition.
    private void append(int from, int until, BiFunction<String, Integer, Call<?>> inRound)
            throws IOException {
        int topics = localTopics().size();
        wire.callAll(
                from / PARTITIONS_PER_TOPIC,
                until / PARTITIONS_PER_TOPIC,
                number -> inRound.apply(anyLocalTopic(number), number / topics));
    }

    private void inBatches(int from, int until, Function<List<String>, Call<?>> forTopics)
            throws IOException {
        for (int first = from; first < until; first += 1_000) {
            wire.call(
                    forTopics.apply(
                            each(first, Math.min(until, first + 1_000), Population::topic)));
        }
    }

    private Call<?> join(int number) {
        int group = number / 3 / MEMBERS_PER_GROUP;
        String member = new Uuid(1, number).toString();
        return switch (number % 3) {
            case 0 -> Calls.joinConsumerGroup("consumer-" + group, member, anyLocalTopic(group));
            case 1 -> Calls.joinShareGroup("share-" + group, member, anyLocalTopic(group));
            default -> Calls.joinStreamsGroup("streams-" + group, member, anyLocalTopic(group));
        };
    }

    private void connect(int count) throws IOException {
        while (connections.size() < count) {
            connections.add(site.connect());
            connections.getLast().call(new Call<>(Apis.API_VERSIONS, 0, new ApiVersionsRequest()));
        }
    }

    @Override
    public void close() throws IOException {
        wire.close();
        for (Wire each : connections) {
            each.close();
        }
    }
}
