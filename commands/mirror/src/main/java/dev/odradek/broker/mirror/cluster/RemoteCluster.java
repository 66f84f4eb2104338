package dev.odradek.broker.mirror.cluster;

import static java.util.concurrent.CompletableFuture.failedFuture;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.peer.PeerChannel;
import dev.odradek.broker.peer.PeerChannel.RequestBuilder;
import dev.odradek.broker.peer.PeerChannels;
import dev.odradek.broker.peer.PeerOutcome;
import dev.odradek.broker.peer.VersionCap;
import dev.odradek.wire.Api;
import dev.odradek.wire.ApiKey;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.MetadataRequest;
import dev.odradek.wire.message.MetadataRequest.MetadataRequestTopic;
import dev.odradek.wire.message.MetadataResponse;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Routes requests to the brokers of one cluster. Call it on [#loop], where its futures complete
/// too. They fail with a [MirrorException].
public final class RemoteCluster implements AutoCloseable {
    public static final int TIMEOUT_MS = 15_000;

    /// The maximum number of metadata records that one admin request should cause. A controller
    /// rejects a request with more than 10,000.
    public static final int RECORDS_PER_REQUEST = 5_000;

    /// The number of known brokers that [#sendToAny] tries, in addition to the bootstrap servers.
    /// It limits the timeouts that add up while a large cluster is unreachable.
    private static final int BROKERS_PER_CALL = 3;

    private static final Set<ApiKey> READS =
            Set.of(
                    ApiKey.API_VERSIONS,
                    ApiKey.METADATA,
                    ApiKey.FETCH,
                    ApiKey.LIST_OFFSETS,
                    ApiKey.OFFSET_FOR_LEADER_EPOCH,
                    ApiKey.DESCRIBE_CONFIGS,
                    ApiKey.DESCRIBE_ACLS,
                    ApiKey.DESCRIBE_LOG_DIRS,
                    ApiKey.LIST_PARTITION_REASSIGNMENTS,
                    ApiKey.LIST_GROUPS,
                    ApiKey.DESCRIBE_GROUPS,
                    ApiKey.DESCRIBE_SHARE_GROUP_OFFSETS,
                    ApiKey.OFFSET_FETCH);

    /// The last versions that identify topics by name.
    private static final VersionCap BY_NAME =
            api ->
                    switch (api.key()) {
                        case OFFSET_FETCH, OFFSET_COMMIT -> 9;
                        case PRODUCE, FETCH -> 12;
                        default -> api.highestVersion();
                    };

    private final boolean isSource;
    private final BiFunction<PeerAddress, VersionCap, PeerChannel> connector;
    private final List<PeerAddress> bootstrap;
    private final TaskQueue loop;
    private final Map<PeerAddress, PeerChannel> channels = new LinkedHashMap<>();
    private final BrokerReachability reachability = new BrokerReachability();
    private RemoteMetadata view = RemoteMetadata.UNKNOWN;
    private int rotation;
    private boolean closed;

    RemoteCluster(
            boolean isSource,
            BiFunction<PeerAddress, VersionCap, PeerChannel> connector,
            List<PeerAddress> bootstrap,
            TaskQueue loop) {
        this.isSource = isSource;
        this.connector = connector;
        this.bootstrap = List.copyOf(bootstrap);
        this.loop = loop;
    }

    /// Returns a client for the source cluster. It throws on any request that could change the
    /// cluster.
    public static RemoteCluster source(
            PeerChannels peers, List<PeerAddress> bootstrap, TaskQueue loop) {
        return new RemoteCluster(
                true, (to, cap) -> peers.open("mirror", to, loop, cap), bootstrap, loop);
    }

    public static RemoteCluster target(
            PeerChannels peers, List<PeerAddress> bootstrap, TaskQueue loop) {
        return new RemoteCluster(
                false, (to, cap) -> peers.open("mirror", to, loop, cap), bootstrap, loop);
    }

    public boolean isSource() {
        return isSource;
    }

    public TaskQueue loop() {
        return loop;
    }

    /// The cluster's metadata as of the latest [#refresh]; empty before the first.
    public RemoteMetadata view() {
        return view;
    }

    /// Reads the metadata of all topics into [#view]. The request never creates a topic.
    public CompletableFuture<RemoteMetadata> refresh() {
        return sendToAny(
                        Apis.METADATA,
                        _ -> new MetadataRequest().topics(null).allowAutoTopicCreation(false))
                .thenApply(response -> {
                    if (response.brokers().isEmpty()) {
                        throw new MirrorException("The " + this + " reports no live broker");
                    }
                    view = RemoteMetadata.of(response);
                    return view;
                });
    }

    /// Reads the metadata that one broker has of these topics.
    public CompletableFuture<MetadataResponse> describe(
            PeerAddress broker, Collection<String> topics) {
        var named = topics.stream().map(name -> new MetadataRequestTopic().name(name)).toList();
        return send(
                broker,
                Apis.METADATA,
                _ -> new MetadataRequest().topics(named).allowAutoTopicCreation(false));
    }

    /// Opens a connection for requests that wait, such as fetches. The caller closes it.
    public PeerChannel open(PeerAddress broker, VersionCap cap) {
        PeerChannel channel = connector.apply(broker, cap);
        return isSource ? new ReadOnlyChannel(channel) : channel;
    }

    /// Sends a request once, on a shared connection, in a version that has topic names.
    public <Q extends Message, R extends Message> CompletableFuture<R> send(
            PeerAddress broker, Api<Q, R> api, RequestBuilder<Q> request) {
        if (closed) {
            return failedFuture(failure(api, broker, "the client is closed", false));
        }
        var result = new CompletableFuture<PeerOutcome<R>>();
        channels.computeIfAbsent(broker, _ -> open(broker, BY_NAME))
                .send(api, request.failingFast(), TIMEOUT_MS, result::complete);
        return result.thenApply(outcome -> response(broker, api, outcome));
    }

    private <R extends Message> R response(
            PeerAddress broker, Api<?, R> api, PeerOutcome<R> outcome) {
        switch (outcome) {
            case PeerOutcome.Responded<R> responded -> {
                reachability.onResponse(broker);
                return responded.response();
            }
            case PeerOutcome.Failed<R> failed -> {
                reachability.onSilence(broker);
                // An authentication failure is permanent only before the first metadata response.
                // After that the credentials are known to work, and the broker may just be
                // starting.
                boolean isPermanent = failed.unauthenticated() && view.brokers().isEmpty();
                throw failure(api, broker, failed.reason(), isPermanent);
            }
            case PeerOutcome.Unsupported<R> _ ->
                    throw failure(api, broker, "the broker does not support it", false);
        }
    }

    /// Sends a request to one broker after another until one responds, as [AnyBrokerCall]
    /// describes. The first broker changes with each Metadata request, so that one with stale
    /// metadata cannot block progress.
    public <Q extends Message, R extends Message> CompletableFuture<R> sendToAny(
            Api<Q, R> api, RequestBuilder<Q> request) {
        if (api.key() == ApiKey.METADATA) {
            rotation++;
        }
        boolean isRead = READS.contains(api.key());
        // Only reads are hedged, so other requests avoid addresses that have not responded yet.
        var order = isRead ? reachability.silentLast() : reachability.reachableFirst();
        var brokers =
                Stream.concat(
                                inTurn(view.brokers().values(), rotation, order)
                                        .limit(BROKERS_PER_CALL),
                                inTurn(bootstrap, 1 - rotation, order))
                        .distinct()
                        .sorted(order)
                        .toList();
        return new AnyBrokerCall<>(
                        loop, reachability, brokers, isRead, broker -> send(broker, api, request))
                .start();
    }

    private static Stream<PeerAddress> inTurn(
            Collection<PeerAddress> brokers, int distance, Comparator<PeerAddress> order) {
        var rotated = new ArrayList<>(brokers);
        Collections.rotate(rotated, distance);
        return rotated.stream().sorted(order);
    }

    /// Sends one request to each leader in [#view]. Every partition gets a value or an error.
    ///
    /// @param request builds a request from partition indexes by topic
    public <Q extends Message, R extends Message, V>
            CompletableFuture<Results<TopicPartition, V>> sendToLeaders(
                    Collection<TopicPartition> partitions,
                    Api<Q, R> api,
                    Function<Map<String, List<Integer>>, Q> request,
                    BiConsumer<R, Results<TopicPartition, V>> reader) {
        var results = new Results<TopicPartition, V>();
        return scatter(
                partitions,
                view::leaderAddress,
                results,
                (leader, led) ->
                        send(leader, api, _ -> request.apply(byTopic(led)))
                                .thenAccept(response -> reader.accept(response, results)));
    }

    /// Groups the keys by the broker that `route` returns, and runs `call` once for each broker.
    /// Every key that ends up without a value or an error in `results` gets an error.
    public static <K, V> CompletableFuture<Results<K, V>> scatter(
            Collection<K> keys,
            Function<K, @Nullable PeerAddress> route,
            Results<K, V> results,
            BiFunction<PeerAddress, List<K>, CompletableFuture<?>> call) {
        var byBroker = new LinkedHashMap<PeerAddress, List<K>>();
        for (K key : keys) {
            PeerAddress broker = route.apply(key);
            if (broker != null) {
                byBroker.computeIfAbsent(broker, _ -> new ArrayList<>()).add(key);
            } else if (!results.errors().containsKey(key)) {
                results.fail(key, ErrorCode.LEADER_NOT_AVAILABLE, "No leader is known");
            }
        }
        return Futures.all(
                        byBroker.entrySet(),
                        share ->
                                call.apply(share.getKey(), share.getValue())
                                        .handle((_, failure) -> {
                                            String reason =
                                                    failure == null
                                                            ? "The response omits it"
                                                            : MirrorException.reason(failure);
                                            for (K key : share.getValue()) {
                                                if (!results.values().containsKey(key)
                                                        && !results.errors().containsKey(key)) {
                                                    results.fail(
                                                            key,
                                                            ErrorCode.NETWORK_EXCEPTION,
                                                            reason);
                                                }
                                            }
                                            return results;
                                        }))
                .thenApply(_ -> results);
    }

    private static Map<String, List<Integer>> byTopic(List<TopicPartition> partitions) {
        var topics = new TreeMap<String, List<Integer>>();
        for (TopicPartition each : partitions) {
            topics.computeIfAbsent(each.topic(), _ -> new ArrayList<>()).add(each.partition());
        }
        return topics;
    }

    private MirrorException failure(
            Api<?, ?> api, PeerAddress broker, String reason, boolean isPermanent) {
        return new MirrorException(
                "%s request to %s of the %s failed: %s".formatted(api.key(), broker, this, reason),
                isPermanent);
    }

    @Override
    public void close() {
        closed = true;
        channels.values().forEach(PeerChannel::close);
    }

    @Override
    public String toString() {
        return isSource ? "source" : "target";
    }

    private record ReadOnlyChannel(PeerChannel channel) implements PeerChannel {
        @Override
        public <Q extends Message, R extends Message> void send(
                Api<Q, R> api,
                RequestBuilder<Q> request,
                int timeoutMs,
                Consumer<PeerOutcome<R>> onDone) {
            if (!READS.contains(api.key())) {
                throw new IllegalArgumentException(api.key() + " could change the source");
            }
            channel.send(api, request, timeoutMs, onDone);
        }

        @Override
        public TaskQueue loop() {
            return channel.loop();
        }

        @Override
        public void close() {
            channel.close();
        }
    }
}
