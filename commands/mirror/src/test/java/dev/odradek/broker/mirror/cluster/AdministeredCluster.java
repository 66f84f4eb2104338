package dev.odradek.broker.mirror.cluster;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.node.NodeReportTag;
import dev.odradek.broker.peer.PeerChannel;
import dev.odradek.broker.peer.PeerChannel.RequestBuilder;
import dev.odradek.broker.peer.PeerOutcome;
import dev.odradek.wire.Api;
import dev.odradek.wire.ApiKey;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.message.ApiVersionsRequest;
import dev.odradek.wire.message.ApiVersionsResponse;
import dev.odradek.wire.message.CreateTopicsRequest;
import dev.odradek.wire.message.CreateTopicsRequest.CreatableTopic;
import dev.odradek.wire.message.CreateTopicsResponse;
import dev.odradek.wire.message.CreateTopicsResponse.CreatableTopicConfigs;
import dev.odradek.wire.message.CreateTopicsResponse.CreatableTopicResult;
import dev.odradek.wire.message.DescribeAclsRequest;
import dev.odradek.wire.message.DescribeAclsResponse;
import dev.odradek.wire.message.DescribeAclsResponse.AclDescription;
import dev.odradek.wire.message.DescribeAclsResponse.DescribeAclsResource;
import dev.odradek.wire.message.DescribeClusterRequest;
import dev.odradek.wire.message.DescribeClusterResponse;
import dev.odradek.wire.message.DescribeClusterResponse.DescribeClusterBroker;
import dev.odradek.wire.message.DescribeLogDirsRequest;
import dev.odradek.wire.message.DescribeLogDirsResponse;
import dev.odradek.wire.message.HeartbeatRequest;
import dev.odradek.wire.message.HeartbeatResponse;
import dev.odradek.wire.message.IncrementalAlterConfigsRequest;
import dev.odradek.wire.message.IncrementalAlterConfigsResponse;
import dev.odradek.wire.message.ListGroupsResponse;
import dev.odradek.wire.message.ListGroupsResponse.ListedGroup;
import dev.odradek.wire.message.ListPartitionReassignmentsRequest;
import dev.odradek.wire.message.ListPartitionReassignmentsResponse;
import dev.odradek.wire.message.ListPartitionReassignmentsResponse.OngoingPartitionReassignment;
import dev.odradek.wire.message.ListPartitionReassignmentsResponse.OngoingTopicReassignment;
import dev.odradek.wire.message.MetadataResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Adds replicas, a controller's rules for new topics, ACLs and share groups to a [ModelCluster].
public final class AdministeredCluster {
    public static final String MIN_ISR = "min.insync.replicas";

    public final ModelCluster model;

    /// The replication factors by topic. The default is 1.
    public final Map<String, Integer> factors = new TreeMap<>();

    /// By topic, the number of replicas that partition 0 is moving to other brokers.
    public final Map<String, Integer> moving = new TreeMap<>();

    /// The principals that have an ACL.
    public final List<String> acls = new ArrayList<>();

    public final List<String> shareGroups = new ArrayList<>();
    public ErrorCode aclError = ErrorCode.SECURITY_DISABLED;
    public boolean listsReassignments = true;
    public int defaultFactor = 1;

    /// The number of registered brokers besides the live ones.
    public int fencedBrokers;

    /// The number of live brokers that accept no new replica.
    public int stoppingBrokers;

    /// Accepts a topic by its replication factor and its configs.
    public BiPredicate<Integer, Map<String, String>> policy = (_, _) -> true;

    private final VirtualLoop loop;
    private final boolean isSource;

    public AdministeredCluster(VirtualLoop loop, boolean isSource) {
        this.loop = loop;
        this.isSource = isSource;
        this.model = new ModelCluster(loop, isSource);
        model.brokers = 3;
        model.defaults.put(MIN_ISR, "1");
    }

    public RemoteCluster connect() {
        return connect(loop);
    }

    private RemoteCluster connect(TaskQueue queue) {
        RemoteCluster plain = model.connect();
        return new RemoteCluster(
                isSource,
                (to, cap) -> new Channel(plain.open(to, cap)),
                List.of(new PeerAddress("model", 1)),
                queue);
    }

    /// Returns a client that completes each call before the calling thread waits for it.
    public RemoteCluster connectBlocking() {
        return connect(new DrainingLoop(loop, 600_000));
    }

    /// Returns null for a request that the model handles.
    private @Nullable Message respond(Message request) {
        return switch (request) {
            case ApiVersionsRequest _ ->
                    new ApiVersionsResponse()
                            .apiKeys(
                                    Stream.of(ApiKey.FETCH, ApiKey.DESCRIBE_ACLS)
                                            .map(key ->
                                                    new ApiVersionsResponse.ApiVersion()
                                                            .apiKey(key.id())
                                                            .maxVersion((short) 12))
                                            .toList());
            case CreateTopicsRequest r ->
                    new CreateTopicsResponse()
                            .topics(
                                    r.topics().stream()
                                            .map(each -> create(each, r.validateOnly()))
                                            .toList());
            case DescribeClusterRequest r ->
                    new DescribeClusterResponse()
                            .brokers(
                                    ids(
                                                    model.brokers
                                                            + (r.includeFencedBrokers()
                                                                    ? fencedBrokers
                                                                    : 0))
                                            .stream()
                                            .map(id -> new DescribeClusterBroker().brokerId(id))
                                            .toList());
            case DescribeAclsRequest _ -> describeAcls();
            case ListPartitionReassignmentsRequest _ -> reassignments();
            case DescribeLogDirsRequest _ ->
                    new DescribeLogDirsResponse()
                            .unknownTaggedFields(List.of(NodeReportTag.request()));
            case HeartbeatRequest _ -> new HeartbeatResponse();
            case IncrementalAlterConfigsRequest r when r.validateOnly() ->
                    new IncrementalAlterConfigsResponse();
            default -> null;
        };
    }

    private CreatableTopicResult create(CreatableTopic topic, boolean validateOnly) {
        var result = new CreatableTopicResult().name(topic.name());
        int factor = topic.replicationFactor() < 0 ? defaultFactor : topic.replicationFactor();
        var configs = new TreeMap<String, String>();
        topic.configs().forEach(each -> configs.put(each.name(), String.valueOf(each.value())));
        if (model.topics.containsKey(topic.name())) {
            return result.errorCode(ErrorCode.TOPIC_ALREADY_EXISTS.code());
        }
        if (factor > model.brokers + fencedBrokers - stoppingBrokers) {
            return result.errorCode(ErrorCode.INVALID_REPLICATION_FACTOR.code())
                    .errorMessage("Too few brokers.");
        }
        if (!policy.test(factor, configs)) {
            return result.errorCode(ErrorCode.POLICY_VIOLATION.code())
                    .errorMessage("Not with factor " + factor);
        }
        if (!validateOnly) {
            ModelCluster.Topic created = model.create(topic.name(), 0);
            created.partitions = topic.numPartitions();
            created.configs.putAll(configs);
            factors.put(topic.name(), factor);
        }
        String minIsr = configs.getOrDefault(MIN_ISR, model.defaults.get(MIN_ISR));
        return result.replicationFactor((short) factor)
                .configs(List.of(new CreatableTopicConfigs().name(MIN_ISR).value(minIsr)));
    }

    private DescribeAclsResponse describeAcls() {
        var entries = acls.stream().map(name -> new AclDescription().principal(name)).toList();
        return new DescribeAclsResponse()
                .errorCode(aclError.code())
                .resources(
                        aclError == ErrorCode.NONE
                                ? List.of(new DescribeAclsResource().acls(entries))
                                : List.of());
    }

    private ListPartitionReassignmentsResponse reassignments() {
        var response = new ListPartitionReassignmentsResponse();
        if (!listsReassignments) {
            return response.errorCode(ErrorCode.CLUSTER_AUTHORIZATION_FAILED.code());
        }
        moving.forEach((name, count) -> {
            var partition =
                    new OngoingPartitionReassignment()
                            .replicas(ids(factors.getOrDefault(name, 1) + count))
                            .removingReplicas(ids(count));
            response.topics()
                    .add(new OngoingTopicReassignment().name(name).partitions(List.of(partition)));
        });
        return response;
    }

    /// Adds what the model does not know to its response.
    private void complete(Message response) {
        if (response instanceof MetadataResponse metadata) {
            metadata.controllerId(1);
            for (var topic : metadata.topics()) {
                int factor = factors.getOrDefault(topic.name(), 1);
                for (var each : topic.partitions()) {
                    int added =
                            each.partitionIndex() == 0 ? moving.getOrDefault(topic.name(), 0) : 0;
                    each.replicaNodes(ids(factor + added)).isrNodes(ids(factor));
                }
            }
        } else if (response instanceof ListGroupsResponse listing) {
            var shares =
                    shareGroups.stream()
                            .map(name -> new ListedGroup().groupId(name).protocolType("share"));
            listing.groups(Stream.concat(listing.groups().stream(), shares).toList());
        }
    }

    private static List<Integer> ids(int count) {
        return IntStream.rangeClosed(1, count).boxed().toList();
    }

    private final class Channel implements PeerChannel {
        private final PeerChannel plain;

        Channel(PeerChannel plain) {
            this.plain = plain;
        }

        @Override
        @SuppressWarnings("unchecked") // respond returns the response type of the request
        public <Q extends Message, R extends Message> void send(
                Api<Q, R> api,
                RequestBuilder<Q> request,
                int timeoutMs,
                Consumer<PeerOutcome<R>> onDone) {
            short version = api.highestVersion();
            if (respond(request.build(version)) instanceof Message response) {
                loop.schedule(
                        1, () -> onDone.accept(new PeerOutcome.Responded<>((R) response, version)));
                return;
            }
            plain.send(
                    api,
                    request,
                    timeoutMs,
                    outcome -> {
                        if (outcome instanceof PeerOutcome.Responded<R> responded) {
                            complete(responded.response());
                        }
                        onDone.accept(outcome);
                    });
        }

        @Override
        public TaskQueue loop() {
            return loop;
        }

        @Override
        public void close() {}
    }
}
