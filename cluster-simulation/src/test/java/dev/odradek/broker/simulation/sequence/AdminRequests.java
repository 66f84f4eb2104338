package dev.odradek.broker.simulation.sequence;

import dev.odradek.metadata.AclOperation;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.metadata.QuotaEntity;
import dev.odradek.metadata.ResourceType;
import dev.odradek.wire.message.AlterClientQuotasRequest;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.CreateAclsRequest;
import dev.odradek.wire.message.CreatePartitionsRequest;
import dev.odradek.wire.message.CreateTopicsRequest;
import dev.odradek.wire.message.CreateTopicsResponse;
import dev.odradek.wire.message.DeleteAclsRequest;
import dev.odradek.wire.message.DeleteTopicsRequest;
import dev.odradek.wire.message.DescribeAclsRequest;
import dev.odradek.wire.message.DescribeClientQuotasRequest;
import dev.odradek.wire.message.DescribeConfigsRequest;
import dev.odradek.wire.message.IncrementalAlterConfigsRequest;
import dev.odradek.wire.message.MetadataRequest;
import java.util.List;
import java.util.SplittableRandom;

/// Changes and describes topics, configs, quotas and ACLs, and restarts the controller.
final class AdminRequests implements RequestFamily {
    /// The topics that are deleted and created again.
    static final List<String> TOPICS = List.of("changing0", "changing1");

    private static final int CHANGES_MAX = 4;
    private static final String TOPIC_CONFIG = "retention.ms";
    private static final String BROKER_CONFIG = "log.retention.ms";
    private static final byte ANY = 1;
    private static final byte LITERAL = 3;
    private static final byte ALLOW = 3;

    private final SequenceCluster cluster;
    private final SplittableRandom random;
    private boolean mayRestartController;

    AdminRequests(SequenceCluster cluster, SplittableRandom random) {
        this.cluster = cluster;
        this.random = random;
        this.mayRestartController = cluster.hasStandbyControllers();
        TOPICS.forEach(name -> cluster.createTopic(name, 1));
    }

    static String anyTopic(SplittableRandom random) {
        return TOPICS.get(random.nextInt(TOPICS.size()));
    }

    @Override
    public void draw(Steps steps) {
        switch (random.nextInt(8)) {
            case 0, 1, 2 -> drawChanges(steps);
            case 3, 4 -> {
                if (mayRestartController) {
                    restartController(steps);
                }
                drawChanges(steps);
            }
            case 5 -> {
                steps.add(createAcl());
                if (random.nextInt(4) > 0) {
                    steps.add(deleteAcls());
                }
            }
            default -> {
                List<Step<?, ?>> reads = inspections();
                steps.add(reads.get(random.nextInt(reads.size())));
            }
        }
    }

    /// The restart happens during a pause, because a change that is in flight may be applied twice,
    /// in Kafka too. The next changes wait for the election.
    private void restartController(Steps steps) {
        boolean isClean = random.nextInt(4) == 0;
        steps.add(RecordRequests.pause().whileWaiting(() -> cluster.restartController(isClean)));
        mayRestartController = false;
    }

    private void drawChanges(Steps steps) {
        String topic = anyTopic(random);
        for (int left = random.nextInt(CHANGES_MAX); left >= 0; left--) {
            List<Step<?, ?>> changes =
                    switch (random.nextInt(8)) {
                        case 0 -> List.of(deletion(topic));
                        case 1 -> List.of(creation(topic));
                        case 2 -> List.of(deletion(topic), creation(topic));
                        case 3 -> List.of(secondPartition(topic));
                        case 4, 5 -> List.of(alter(ConfigResource.Type.TOPIC, topic, TOPIC_CONFIG));
                        case 6 -> List.of(alterBrokers());
                        default -> List.of(alterQuota());
                    };
            changes.forEach(steps::add);
        }
    }

    private Step<?, ?> creation(String name) {
        return creation(name, 1 + random.nextInt(RecordRequests.PARTITIONS), cluster.replicas());
    }

    static Step<?, CreateTopicsResponse> creation(
            String name, int partitions, List<Integer> replicas) {
        var topic =
                new CreateTopicsRequest.CreatableTopic()
                        .name(name)
                        .numPartitions(-1)
                        .replicationFactor((short) -1);
        for (int index = 0; index < partitions; index++) {
            topic.assignments()
                    .add(
                            new CreateTopicsRequest.CreatableReplicaAssignment()
                                    .partitionIndex(index)
                                    .brokerIds(replicas));
        }
        return Step.of(
                Apis.CREATE_TOPICS,
                new CreateTopicsRequest()
                        .timeoutMs(SequenceCluster.NEVER_MS)
                        .topics(List.of(topic)));
    }

    private static Step<?, ?> deletion(String name) {
        return Step.of(
                Apis.DELETE_TOPICS,
                new DeleteTopicsRequest()
                        .timeoutMs(SequenceCluster.NEVER_MS)
                        .topics(List.of(new DeleteTopicsRequest.DeleteTopicState().name(name))));
    }

    private Step<?, ?> secondPartition(String name) {
        var assignment =
                new CreatePartitionsRequest.CreatePartitionsAssignment()
                        .brokerIds(cluster.replicas());
        var topic =
                new CreatePartitionsRequest.CreatePartitionsTopic()
                        .name(name)
                        .count(2)
                        .assignments(List.of(assignment));
        return Step.of(
                Apis.CREATE_PARTITIONS,
                new CreatePartitionsRequest()
                        .timeoutMs(SequenceCluster.NEVER_MS)
                        .topics(List.of(topic)));
    }

    private Step<?, ?> alterBrokers() {
        String name = random.nextBoolean() ? "" : Integer.toString(cluster.brokerId());
        return alter(ConfigResource.Type.BROKER, name, BROKER_CONFIG);
    }

    private Step<?, ?> alter(ConfigResource.Type type, String name, String config) {
        var resource =
                new IncrementalAlterConfigsRequest.AlterConfigsResource()
                        .resourceType(type.code())
                        .resourceName(name);
        resource.configs()
                .add(
                        new IncrementalAlterConfigsRequest.AlterableConfig()
                                .name(config)
                                .value(Integer.toString(unreachedLimit())));
        return Step.of(
                Apis.INCREMENTAL_ALTER_CONFIGS,
                new IncrementalAlterConfigsRequest().resources(List.of(resource)));
    }

    private Step<?, ?> alterQuota() {
        var entry = new AlterClientQuotasRequest.EntryData();
        entry.entity()
                .add(
                        new AlterClientQuotasRequest.EntityData()
                                .entityType(QuotaEntity.CLIENT_ID)
                                .entityName(null));
        entry.ops()
                .add(
                        new AlterClientQuotasRequest.OpData()
                                .key("producer_byte_rate")
                                .value(unreachedLimit()));
        return Step.of(
                Apis.ALTER_CLIENT_QUOTAS, new AlterClientQuotasRequest().entries(List.of(entry)));
    }

    private int unreachedLimit() {
        return random.nextInt(1 << 30, Integer.MAX_VALUE);
    }

    /// The first ACL of a topic denies it to everyone else.
    private static Step<?, ?> createAcl() {
        var acl =
                new CreateAclsRequest.AclCreation()
                        .resourceType(ResourceType.TOPIC.code())
                        .resourceName(TOPICS.getLast())
                        .resourcePatternType(LITERAL)
                        .principal("User:owner")
                        .host("*")
                        .operation(AclOperation.ALL.code())
                        .permissionType(ALLOW);
        return Step.of(Apis.CREATE_ACLS, new CreateAclsRequest().creations(List.of(acl)));
    }

    private static Step<?, ?> deleteAcls() {
        var all =
                new DeleteAclsRequest.DeleteAclsFilter()
                        .resourceTypeFilter(ANY)
                        .resourceNameFilter(null)
                        .patternTypeFilter(ANY)
                        .principalFilter(null)
                        .hostFilter(null)
                        .operation(ANY)
                        .permissionType(ANY);
        return Step.of(Apis.DELETE_ACLS, new DeleteAclsRequest().filters(List.of(all)));
    }

    @Override
    public List<Step<?, ?>> inspections() {
        var metadata = new MetadataRequest();
        var configs = new DescribeConfigsRequest().includeSynonyms(true);
        for (String topic : TOPICS) {
            configs.resources().add(config(ConfigResource.Type.TOPIC, topic, TOPIC_CONFIG));
        }
        configs.resources()
                .add(
                        config(
                                ConfigResource.Type.BROKER,
                                Integer.toString(cluster.brokerId()),
                                BROKER_CONFIG));
        metadata.topics(
                TOPICS.stream()
                        .map(name -> new MetadataRequest.MetadataRequestTopic().name(name))
                        .toList());
        return List.of(
                Step.of(Apis.METADATA, metadata),
                Step.of(Apis.DESCRIBE_CONFIGS, configs),
                Step.of(Apis.DESCRIBE_CLIENT_QUOTAS, new DescribeClientQuotasRequest()),
                Step.of(
                        Apis.DESCRIBE_ACLS,
                        new DescribeAclsRequest()
                                .resourceTypeFilter(ANY)
                                .resourceNameFilter(null)
                                .patternTypeFilter(ANY)
                                .principalFilter(null)
                                .hostFilter(null)
                                .operation(ANY)
                                .permissionType(ANY)));
    }

    private static DescribeConfigsRequest.DescribeConfigsResource config(
            ConfigResource.Type type, String name, String key) {
        return new DescribeConfigsRequest.DescribeConfigsResource()
                .resourceType(type.code())
                .resourceName(name)
                .configurationKeys(List.of(key));
    }
}
