package dev.odradek.broker.mirror.cluster;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.odradek.metadata.TopicMirror;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.DescribeConfigsRequest;
import dev.odradek.wire.message.DescribeConfigsRequest.DescribeConfigsResource;
import dev.odradek.wire.message.DescribeConfigsResponse;
import dev.odradek.wire.message.DescribeConfigsResponse.DescribeConfigsResult;
import dev.odradek.wire.message.IncrementalAlterConfigsRequest;
import dev.odradek.wire.message.IncrementalAlterConfigsRequest.AlterConfigsResource;
import dev.odradek.wire.message.IncrementalAlterConfigsRequest.AlterableConfig;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The configs of one topic.
///
/// @param values the effective values, including defaults
/// @param overrides the names that are set on the topic
public record TopicConfigs(Map<String, String> values, Set<String> overrides) {
    private static final int TOPICS_PER_REQUEST = 200;
    private static final byte TOPIC_RESOURCE = 2;
    private static final byte TOPIC_OVERRIDE = 1;
    private static final byte SET = 0;
    private static final byte DELETE = 1;

    /// Returns null if the topic is not a mirror.
    public @Nullable TopicMirror mirror() {
        return TopicMirror.parse(values.get(TopicMirror.CONFIG));
    }

    /// Reads the configs from any broker, which may not have the latest change yet.
    public static CompletableFuture<Results<String, TopicConfigs>> read(
            RemoteCluster cluster, Collection<String> topics) {
        var results = new Results<String, TopicConfigs>();
        return Futures.inBatches(
                        topics,
                        TOPICS_PER_REQUEST,
                        batch ->
                                cluster.sendToAny(Apis.DESCRIBE_CONFIGS, _ -> request(batch))
                                        .thenAccept(response -> add(response, results))
                                        .thenCompose(_ ->
                                                cluster.isSource()
                                                        ? completedFuture(true)
                                                        : revealMirrors(cluster, batch, results)))
                .thenApply(_ -> results);
    }

    /// Reads the configs again, from each broker in turn, for topics that are read-only but show no
    /// mirror state. An Apache Kafka broker in the target does not return that config, so a mirror
    /// would look stopped.
    private static CompletableFuture<Boolean> revealMirrors(
            RemoteCluster target, List<String> topics, Results<String, TopicConfigs> results) {
        Supplier<List<String>> hidden =
                () ->
                        topics.stream()
                                .filter(name -> mayHideMirror(results.values().get(name)))
                                .toList();
        return Futures.inBatches(
                        target.view().brokers().values(),
                        1,
                        broker -> {
                            List<String> names = hidden.get();
                            return names.isEmpty()
                                    ? completedFuture(true)
                                    : target.send(
                                                    broker.getFirst(),
                                                    Apis.DESCRIBE_CONFIGS,
                                                    _ -> request(names))
                                            .thenAccept(response -> add(response, results));
                        })
                .thenApply(_ -> {
                    for (String name : hidden.get()) {
                        if (requireNonNull(results.values().get(name))
                                .overrides
                                .contains(TopicMirror.CONFIG)) {
                            results.fail(
                                    name,
                                    ErrorCode.UNSUPPORTED_VERSION,
                                    "No live broker supports mirrors. Start one, or see 'Stop by hand' in the mirroring guide");
                        }
                    }
                    results.errors().keySet().forEach(results.values()::remove);
                    return true;
                });
    }

    private static boolean mayHideMirror(@Nullable TopicConfigs configs) {
        return configs != null
                && "0".equals(configs.values.get(TopicMirror.SIZE_LIMIT))
                && !configs.values.containsKey(TopicMirror.CONFIG);
    }

    private static DescribeConfigsRequest request(List<String> topics) {
        var request = new DescribeConfigsRequest();
        for (String topic : topics) {
            var resource = new DescribeConfigsResource().resourceType(TOPIC_RESOURCE);
            request.resources().add(resource.resourceName(topic).configurationKeys(null));
        }
        return request;
    }

    private static void add(
            DescribeConfigsResponse response, Results<String, TopicConfigs> results) {
        for (var each : response.results()) {
            results.add(each.resourceName(), each.errorCode(), each.errorMessage(), of(each));
        }
    }

    private static TopicConfigs of(DescribeConfigsResult result) {
        var configs = new TopicConfigs(new TreeMap<>(), new TreeSet<>());
        for (var config : result.configs()) {
            // Intern the names and values, because thousands of topics repeat the same few dozen.
            if (config.value() != null) {
                configs.values.put(config.name().intern(), config.value().intern());
            }
            if (config.configSource() == TOPIC_OVERRIDE) {
                configs.overrides.add(config.name());
            }
        }
        return configs;
    }

    /// Applies the changes of each topic atomically. An absent value deletes the override.
    public static CompletableFuture<Results<String, Boolean>> alter(
            RemoteCluster cluster, Map<String, Map<String, Optional<String>>> changes) {
        var results = new Results<String, Boolean>();
        return Futures.inBatches(
                        changes.entrySet(),
                        each -> each.getValue().size(),
                        RemoteCluster.RECORDS_PER_REQUEST,
                        batch -> {
                            var request = new IncrementalAlterConfigsRequest();
                            batch.forEach(each ->
                                    request.resources()
                                            .add(resource(each.getKey(), each.getValue())));
                            return cluster.sendToAny(Apis.INCREMENTAL_ALTER_CONFIGS, _ -> request)
                                    .thenAccept(response -> {
                                        for (var each : response.responses()) {
                                            results.add(
                                                    each.resourceName(),
                                                    each.errorCode(),
                                                    each.errorMessage(),
                                                    true);
                                        }
                                    });
                        })
                .thenApply(_ -> results);
    }

    private static AlterConfigsResource resource(
            String topic, Map<String, Optional<String>> changes) {
        var resource = new AlterConfigsResource().resourceType(TOPIC_RESOURCE).resourceName(topic);
        for (var change : new TreeMap<>(changes).entrySet()) {
            Optional<String> value = change.getValue();
            resource.configs()
                    .add(
                            new AlterableConfig()
                                    .name(change.getKey())
                                    .configOperation(value.isPresent() ? SET : DELETE)
                                    .value(value.orElse(null)));
        }
        return resource;
    }
}
