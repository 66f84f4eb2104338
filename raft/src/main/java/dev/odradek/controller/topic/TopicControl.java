package dev.odradek.controller.topic;

import dev.odradek.controller.config.ConfigControl;
import dev.odradek.controller.decision.BrokerFiles;
import dev.odradek.controller.decision.ClusterView;
import dev.odradek.controller.decision.Decision;
import dev.odradek.controller.decision.Uuids;
import dev.odradek.controller.partition.ReplicaAssignments;
import dev.odradek.controller.spi.ApiError;
import dev.odradek.controller.spi.ControllerContext;
import dev.odradek.controller.spi.ControllerSettings;
import dev.odradek.controller.spi.MutationQuota;
import dev.odradek.controller.spi.MutationQuotas;
import dev.odradek.controller.spi.TopicPolicy;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.metadata.LeaderRecoveryState;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.metadata.TopicImage;
import dev.odradek.metadata.TopicMirror;
import dev.odradek.metadata.TopicRestore;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicNames;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.CreatePartitionsRequest;
import dev.odradek.wire.message.CreatePartitionsRequest.CreatePartitionsTopic;
import dev.odradek.wire.message.CreatePartitionsResponse;
import dev.odradek.wire.message.CreateTopicsRequest;
import dev.odradek.wire.message.CreateTopicsRequest.CreatableReplicaAssignment;
import dev.odradek.wire.message.CreateTopicsRequest.CreatableTopic;
import dev.odradek.wire.message.CreateTopicsResponse;
import dev.odradek.wire.message.CreateTopicsResponse.CreatableTopicConfigs;
import dev.odradek.wire.metadata.TopicRecord;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/// Creates topics and adds partitions to them. Source: Kafka 4.3.1 ReplicationControlManager and
/// ControllerApis.
public final class TopicControl {
    /// The maximum number of partitions that one CreateTopics or CreatePartitions request may
    /// create.
    private static final int PARTITIONS_PER_REQUEST_MAX = 10_000;

    // The first request versions that support THROTTLING_QUOTA_EXCEEDED. Source: KIP-599.
    private static final int CREATE_TOPICS_STRICT_QUOTA_VERSION = 6;
    private static final int CREATE_PARTITIONS_STRICT_QUOTA_VERSION = 3;

    private static final String CLUSTER_METADATA = "__cluster_metadata";

    private final ControllerSettings settings;
    private final ConfigControl configControl;
    private final BrokerFiles files;
    private final MutationQuotas quotas;
    private final Function<ClusterView, Map<Integer, Avoidance>> avoidedBrokers;
    private final ReplicaPlacer placer;
    private final Uuids uuids;

    /// @param avoidedBrokers returns the brokers on which partitions are placed only if too few
    ///   others remain
    public TopicControl(
            ControllerSettings settings,
            ConfigControl configControl,
            BrokerFiles files,
            MutationQuotas quotas,
            Function<ClusterView, Map<Integer, Avoidance>> avoidedBrokers,
            RandomGenerator random) {
        this.settings = settings;
        this.configControl = configControl;
        this.files = files;
        this.quotas = quotas;
        this.avoidedBrokers = avoidedBrokers;
        this.placer = new ReplicaPlacer(random);
        this.uuids = new Uuids(random);
    }

    /// Creates the requested topics. Each topic succeeds or fails independently.
    public Decision<CreateTopicsResponse> create(
            ClusterView view, ControllerContext context, CreateTopicsRequest request) {
        var response = new CreateTopicsResponse();
        var records = new ArrayList<VersionedRecord>();
        var duplicates = duplicates(request.topics().stream().map(CreatableTopic::name).toList());
        if (partitionCount(request, duplicates) > PARTITIONS_PER_REQUEST_MAX) {
            for (var topic : request.topics()) {
                response.topics()
                        .add(
                                errorResult(
                                        topic.name(),
                                        new ApiError(
                                                ErrorCode.POLICY_VIOLATION,
                                                "Excessively large number of partitions per"
                                                        + " request.")));
            }
            return Decision.responseOnly(response);
        }
        MutationQuota quota = quotas.of(context, CREATE_TOPICS_STRICT_QUOTA_VERSION);
        var shownConfigs = new HashMap<CreatableTopicConfigs, CreatableTopicConfigs>();
        for (var topic : request.topics()) {
            if (duplicates.contains(topic.name()) || topic.name().equals(CLUSTER_METADATA)) {
                continue;
            }
            var result = new CreateTopicsResponse.CreatableTopicResult().name(topic.name());
            ApiError error =
                    create(
                            view,
                            context,
                            quota,
                            topic,
                            request.topics().size() == 1,
                            records,
                            result);
            if (result.configs() instanceof List<CreatableTopicConfigs> configs) {
                // Most topics have mostly the same settings, so their results share the objects.
                configs.replaceAll(config -> shownConfigs.computeIfAbsent(config, same -> same));
            }
            response.topics().add(error.isFailure() ? errorResult(topic.name(), error) : result);
        }
        response.throttleTimeMs(quota.throttleTimeMs());
        for (var name : duplicates) {
            response.topics()
                    .add(
                            errorResult(
                                    name,
                                    new ApiError(
                                            ErrorCode.INVALID_REQUEST, "Duplicate topic name.")));
        }
        if (!duplicates.contains(CLUSTER_METADATA)
                && request.topics().stream().anyMatch(t -> t.name().equals(CLUSTER_METADATA))) {
            response.topics()
                    .add(
                            errorResult(
                                    CLUSTER_METADATA,
                                    new ApiError(
                                            ErrorCode.INVALID_REQUEST,
                                            "Creation of internal topic "
                                                    + CLUSTER_METADATA
                                                    + " is prohibited.")));
        }
        return request.validateOnly()
                ? Decision.responseOnly(response)
                : Decision.atomic(records, response);
    }

    private static CreateTopicsResponse.CreatableTopicResult errorResult(
            String name, ApiError error) {
        return new CreateTopicsResponse.CreatableTopicResult()
                .name(name)
                .errorCode(error.code().code())
                .errorMessage(error.message());
    }

    /// Returns the distinct names that occur more than once.
    private static Collection<String> duplicates(List<String> names) {
        var seen = new HashSet<String>();
        var duplicates = new java.util.LinkedHashSet<String>();
        for (String name : names) {
            if (!seen.add(name)) {
                duplicates.add(name);
            }
        }
        return duplicates;
    }

    private long partitionCount(CreateTopicsRequest request, Collection<String> skipped) {
        long count = 0;
        for (var topic : request.topics()) {
            if (skipped.contains(topic.name())) {
                continue;
            }
            if (!topic.assignments().isEmpty()) {
                count += topic.assignments().size();
            } else if (topic.numPartitions() == -1) {
                count += settings.defaultPartitions();
            } else {
                count += Math.max(0, topic.numPartitions());
            }
        }
        return count;
    }

    private ApiError create(
            ClusterView view,
            ControllerContext context,
            MutationQuota quota,
            CreatableTopic topic,
            boolean isAlone,
            List<VersionedRecord> records,
            CreateTopicsResponse.CreatableTopicResult result) {
        String name = topic.name();
        ApiError nameError = checkNewName(view, name);
        if (nameError.isFailure()) {
            return nameError;
        }
        var configs = new LinkedHashMap<String, String>();
        var nulls = new ArrayList<String>();
        for (var config : topic.configs()) {
            String value = config.value();
            if (value == null) {
                nulls.add(config.name());
            } else {
                configs.put(config.name(), value);
            }
        }
        if (!nulls.isEmpty()) {
            return new ApiError(
                    ErrorCode.INVALID_CONFIG,
                    "Null value not supported for topic configs: " + String.join(",", nulls));
        }
        String restoreValue = configs.get(TopicRestore.CONFIG);
        ApiError restoreError =
                restoreValue == null
                        ? ApiError.NONE
                        : RestoredTopics.check(view, restoreValue, isAlone);
        if (restoreError.isFailure()) {
            return restoreError;
        }
        var configRecords = new ArrayList<VersionedRecord>();
        if (!configs.isEmpty()) {
            ApiError error =
                    configControl.checkNewTopic(
                            view, context, ConfigResource.topic(name), configs, configRecords);
            if (error.isFailure()) {
                return error;
            }
        }
        int epoch = firstEpoch(configs);
        var partitions = new TreeMap<Integer, PartitionRegistration>();
        ApiError error =
                topic.assignments().isEmpty()
                        ? place(view, topic, epoch, partitions)
                        : assign(view, topic, epoch, partitions);
        if (error.isFailure()) {
            return error;
        }
        short factor = (short) partitions.firstEntry().getValue().replicas().size();
        error =
                settings.topicPolicy()
                        .check(
                                new TopicPolicy.NewTopic(
                                        name,
                                        partitions.size(),
                                        factor,
                                        manualAssignments(topic),
                                        configs));
        if (error.isFailure()) {
            return error;
        }
        error = quota.take(partitions.size());
        if (error.isFailure()) {
            return error;
        }
        TopicRestore restore = TopicRestore.parse(restoreValue);
        if (restore != null) {
            partitions.replaceAll((_, partition) -> RestoredTopics.partition(restore, partition));
            records.addAll(RestoredTopics.producerIds(view, restore));
        }
        Uuid id = restore == null ? uuids.next() : restore.topicId();
        result.topicId(id)
                .numPartitions(partitions.size())
                .replicationFactor(factor)
                .errorMessage(null);
        var shown = new ArrayList<CreatableTopicConfigs>();
        for (var config : view.configs().topicConfigs(view.image().configs(), configs)) {
            shown.add(
                    new CreatableTopicConfigs()
                            .name(config.name())
                            .value(config.isSensitive() ? null : config.value())
                            .readOnly(false)
                            .configSource(config.source())
                            .isSensitive(config.isSensitive()));
        }
        result.configs(shown);
        records.add(VersionedRecord.of(new TopicRecord().name(name).topicId(id), 0));
        records.addAll(configRecords);
        partitions.forEach((partitionId, partition) ->
                records.add(partitionRecord(view, id, partitionId, partition)));
        return ApiError.NONE;
    }

    /// Returns the client's manual assignment by partition, which may be empty.
    private static Map<Integer, List<Integer>> manualAssignments(CreatableTopic topic) {
        return topic.assignments().stream()
                .collect(
                        Collectors.toMap(
                                CreatableReplicaAssignment::partitionIndex,
                                CreatableReplicaAssignment::brokerIds));
    }

    private static ApiError checkNewName(ClusterView view, String name) {
        Optional<String> problem = TopicNames.validationError(name);
        if (problem.isPresent()) {
            return new ApiError(ErrorCode.INVALID_TOPIC_EXCEPTION, problem.get());
        }
        if (view.image().topics().topic(name) != null) {
            return new ApiError(
                    ErrorCode.TOPIC_ALREADY_EXISTS, "Topic '" + name + "' already exists.");
        }
        return NameCollisions.find(view.image().topics().byName(), name)
                .map(other ->
                        new ApiError(
                                ErrorCode.INVALID_TOPIC_EXCEPTION,
                                "Topic '" + name + "' collides with existing topic: " + other))
                .orElse(ApiError.NONE);
    }

    private static VersionedRecord partitionRecord(
            ClusterView view, Uuid id, int partitionId, PartitionRegistration partition) {
        return new VersionedRecord(
                partition.toRecord(id, partitionId, view.image().features()),
                view.version().partitionRecordVersion());
    }

    private ApiError place(
            ClusterView view,
            CreatableTopic topic,
            int epoch,
            Map<Integer, PartitionRegistration> into) {
        if (topic.replicationFactor() < -1 || topic.replicationFactor() == 0) {
            return new ApiError(
                    ErrorCode.INVALID_REPLICATION_FACTOR,
                    "Replication factor must be larger than 0, or -1 to use the default value.");
        }
        if (topic.numPartitions() < -1 || topic.numPartitions() == 0) {
            return new ApiError(
                    ErrorCode.INVALID_PARTITIONS,
                    "Number of partitions was set to an invalid non-positive value.");
        }
        int count =
                topic.numPartitions() == -1 ? settings.defaultPartitions() : topic.numPartitions();
        short factor =
                topic.replicationFactor() == -1
                        ? settings.defaultReplicationFactor()
                        : topic.replicationFactor();
        return switch (place(view, count, factor)) {
            case ReplicaPlacer.Placement.Impossible(var reason) ->
                    new ApiError(
                            ErrorCode.INVALID_REPLICATION_FACTOR,
                            "Unable to replicate the partition " + factor + " time(s): " + reason);
            case ReplicaPlacer.Placement.Placed(var placed) -> {
                for (int i = 0; i < placed.size(); i++) {
                    var partition = newPartition(view, placed.get(i), epoch);
                    if (partition.isEmpty()) {
                        yield allInactive(factor);
                    }
                    into.put(i, partition.get());
                }
                yield ApiError.NONE;
            }
        };
    }

    private static ApiError allInactive(int factor) {
        return new ApiError(
                ErrorCode.INVALID_REPLICATION_FACTOR,
                "Unable to replicate the partition "
                        + factor
                        + " time(s): All brokers are currently fenced or in controlled shutdown.");
    }

    private static ApiError assign(
            ClusterView view,
            CreatableTopic topic,
            int epoch,
            Map<Integer, PartitionRegistration> into) {
        if (topic.replicationFactor() != -1) {
            return new ApiError(
                    ErrorCode.INVALID_REQUEST,
                    "A manual partition assignment was specified, but replication factor was not"
                            + " set to -1.");
        }
        if (topic.numPartitions() != -1) {
            return new ApiError(
                    ErrorCode.INVALID_REQUEST,
                    "A manual partition assignment was specified, but numPartitions was not set"
                            + " to -1.");
        }
        int factor = -1;
        for (var assignment : topic.assignments()) {
            int partitionId = assignment.partitionIndex();
            if (into.containsKey(partitionId)) {
                return new ApiError(
                        ErrorCode.INVALID_REPLICA_ASSIGNMENT,
                        "Found multiple manual partition assignments for partition " + partitionId);
            }
            ApiError error = ReplicaAssignments.check(view.image(), assignment.brokerIds(), factor);
            if (error.isFailure()) {
                return error;
            }
            factor = assignment.brokerIds().size();
            var partition = newPartition(view, assignment.brokerIds(), epoch);
            if (partition.isEmpty()) {
                return ReplicaAssignments.allBrokersInactive(partitionId);
            }
            into.put(partitionId, partition.get());
        }
        for (int i = 0; i < into.size(); i++) {
            if (!into.containsKey(i)) {
                return new ApiError(
                        ErrorCode.INVALID_REPLICA_ASSIGNMENT,
                        "partitions should be a consecutive 0-based integer sequence");
            }
        }
        return ApiError.NONE;
    }

    /// Returns the leader epoch of a new partition of a topic with these configs.
    private static int firstEpoch(Map<String, String> configs) {
        String value = configs.get(TopicMirror.CONFIG);
        TopicMirror mirror = value == null ? null : TopicMirror.parse(value);
        return mirror == null ? 0 : mirror.firstEpoch();
    }

    /// Returns a new partition that is assigned to these brokers, or empty if all of them are
    /// fenced or in controlled shutdown.
    private static Optional<PartitionRegistration> newPartition(
            ClusterView view, List<Integer> replicas, int leaderEpoch) {
        var isr = replicas.stream().filter(view::isActive).toList();
        if (isr.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(
                new PartitionRegistration(
                        replicas,
                        replicas.stream().map(view::defaultDirectory).toList(),
                        isr,
                        List.of(),
                        List.of(),
                        isr.getFirst(),
                        LeaderRecoveryState.RECOVERED,
                        leaderEpoch,
                        0,
                        List.of(),
                        List.of()));
    }

    /// Adds partitions. Each topic succeeds or fails independently.
    public Decision<CreatePartitionsResponse> createPartitions(
            ClusterView view, ControllerContext context, CreatePartitionsRequest request) {
        if (InternalTopicChecks.mustWait(
                view.image(), files, request.topics().stream().map(CreatePartitionsTopic::name))) {
            return Decision.responseOnly(
                    Apis.CREATE_PARTITIONS.errorReply(
                            request, context.apiVersion(), BrokerFiles.INCOMPLETE.code()));
        }
        var response = new CreatePartitionsResponse();
        var records = new ArrayList<VersionedRecord>();
        var duplicates =
                duplicates(request.topics().stream().map(CreatePartitionsTopic::name).toList());
        if (additionalPartitions(view, request, duplicates) > PARTITIONS_PER_REQUEST_MAX) {
            var error =
                    new ApiError(
                            ErrorCode.POLICY_VIOLATION,
                            "Excessively large number of additional partitions per request.");
            request.topics().forEach(topic -> response.results().add(result(topic.name(), error)));
            return Decision.responseOnly(response);
        }
        for (var name : duplicates) {
            response.results()
                    .add(
                            result(
                                    name,
                                    new ApiError(
                                            ErrorCode.INVALID_REQUEST, "Duplicate topic name.")));
        }
        MutationQuota quota = quotas.of(context, CREATE_PARTITIONS_STRICT_QUOTA_VERSION);
        for (var topic : request.topics()) {
            if (!duplicates.contains(topic.name())) {
                response.results()
                        .add(result(topic.name(), createPartitions(view, quota, topic, records)));
            }
        }
        response.throttleTimeMs(quota.throttleTimeMs());
        return request.validateOnly()
                ? Decision.responseOnly(response)
                : Decision.atomic(records, response);
    }

    /// Counts the partitions that the request would add to existing topics.
    private static long additionalPartitions(
            ClusterView view, CreatePartitionsRequest request, Collection<String> skipped) {
        long count = 0;
        for (var wanted : request.topics()) {
            TopicImage topic = view.image().topics().topic(wanted.name());
            if (topic != null && !skipped.contains(wanted.name())) {
                count += Math.max(0, (long) wanted.count() - topic.partitions().size());
            }
        }
        return count;
    }

    private static CreatePartitionsResponse.CreatePartitionsTopicResult result(
            String name, ApiError error) {
        return new CreatePartitionsResponse.CreatePartitionsTopicResult()
                .name(name)
                .errorCode(error.code().code())
                .errorMessage(error.message());
    }

    private ApiError createPartitions(
            ClusterView view,
            MutationQuota quota,
            CreatePartitionsTopic request,
            List<VersionedRecord> records) {
        TopicImage topic = view.image().topics().topic(request.name());
        if (topic == null) {
            return ApiError.of(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
        }
        int count = topic.partitions().size();
        if (request.count() == count) {
            return new ApiError(
                    ErrorCode.INVALID_PARTITIONS, "Topic already has " + count + " partition(s).");
        }
        if (request.count() < count) {
            return new ApiError(
                    ErrorCode.INVALID_PARTITIONS,
                    "The topic "
                            + topic.name()
                            + " currently has "
                            + count
                            + " partition(s); "
                            + request.count()
                            + " would not be an increase.");
        }
        if (!TopicNames.fitsDirectoryName(topic.name(), request.count() - 1)) {
            return new ApiError(
                    ErrorCode.INVALID_PARTITIONS,
                    "The name of topic "
                            + topic.name()
                            + " is too long for "
                            + request.count()
                            + " partitions: brokers could not create the directory of the last one.");
        }
        ApiError unsafe = InternalTopicChecks.addPartitions(view.image(), files, topic.name());
        if (unsafe.isFailure()) {
            return unsafe;
        }
        int additional = request.count() - count;
        var assignments = request.assignments();
        if (assignments != null && assignments.size() != additional) {
            return new ApiError(
                    ErrorCode.INVALID_REPLICA_ASSIGNMENT,
                    "Attempted to add "
                            + additional
                            + " additional partition(s), but only "
                            + assignments.size()
                            + " assignment(s) were specified.");
        }
        ApiError exceeded = quota.take(additional);
        if (exceeded.isFailure()) {
            return exceeded;
        }
        int factor = replicationFactor(topic, request);
        List<List<Integer>> placed = new ArrayList<>();
        if (assignments == null) {
            switch (place(view, additional, factor)) {
                case ReplicaPlacer.Placement.Impossible(var reason) -> {
                    return new ApiError(ErrorCode.INVALID_REPLICATION_FACTOR, reason);
                }
                case ReplicaPlacer.Placement.Placed(var replicas) -> placed.addAll(replicas);
            }
        } else {
            for (var assignment : assignments) {
                ApiError error =
                        ReplicaAssignments.check(view.image(), assignment.brokerIds(), factor);
                if (error.isFailure()) {
                    return error;
                }
                placed.add(assignment.brokerIds());
            }
        }
        int epoch = firstEpoch(view.image().configs().of(ConfigResource.topic(topic.name())));
        var added = new ArrayList<VersionedRecord>(additional);
        for (int i = 0; i < additional; i++) {
            var partition = newPartition(view, placed.get(i), epoch);
            if (partition.isEmpty()) {
                return assignments == null
                        ? allInactive(factor)
                        : ReplicaAssignments.allBrokersInactive(count + i);
            }
            added.add(partitionRecord(view, topic.id(), count + i, partition.get()));
        }
        records.addAll(added);
        return ApiError.NONE;
    }

    /// Returns the replication factor that partition 0 has once its reassignment, if any, is
    /// complete. Until then it lists the old and the new replicas. Kafka expects that many in a
    /// manual assignment, so a client may also give those.
    private static int replicationFactor(TopicImage topic, CreatePartitionsTopic request) {
        PartitionRegistration first = topic.partitions().firstEntry().getValue();
        int listed = first.replicas().size();
        var assignments = request.assignments();
        return assignments != null && assignments.getFirst().brokerIds().size() == listed
                ? listed
                : listed - first.removingReplicas().size();
    }

    private ReplicaPlacer.Placement place(ClusterView view, int count, int factor) {
        return placer.place(
                view.image().brokers().values(), avoidedBrokers.apply(view), count, factor);
    }
}
