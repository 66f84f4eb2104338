package dev.odradek.broker.mirror.topics;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;
import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.odradek.broker.mirror.cluster.Futures;
import dev.odradek.broker.mirror.cluster.MirrorException;
import dev.odradek.broker.mirror.cluster.RemoteCluster;
import dev.odradek.broker.mirror.cluster.Results;
import dev.odradek.broker.mirror.topics.ReplicationChoice.Defaults;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.CreateTopicsRequest;
import dev.odradek.wire.message.CreateTopicsRequest.CreatableTopic;
import dev.odradek.wire.message.CreateTopicsResponse.CreatableTopicResult;
import dev.odradek.wire.message.DescribeClusterRequest;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Creates one set of mirrors, or validates their creation.
///
/// A mirror gets the replication of its source, or the target's default if that is higher. It gets
/// less only if too few brokers are registered, or if the target's `CreateTopicPolicy` rejects
/// more. A broker that is down counts, because the controller places replicas on it. While one is
/// shutting down or cordoned, the creation fails instead, because a thin mirror would outlast the
/// cause.
public final class MirrorCreator {
    private static final int TIMEOUT_MS = 10_000;

    private final RemoteCluster target;
    private final @Nullable Short factor;
    private final boolean validateOnly;
    private final Results<String, TopicReplication> results = new Results<>();
    private final SortedMap<String, String> shortfalls = new TreeMap<>();
    private final Set<Integer> brokers = new TreeSet<>();
    private final Map<String, Attempt> attempts = new TreeMap<>();
    private @Nullable Defaults defaults;

    /// The remaining choices for one mirror.
    private static final class Attempt {
        final NewMirror mirror;
        final Queue<ReplicationChoice> choices;

        /// The policy's error for the strongest choice, if it has rejected that.
        Results.@Nullable Failure rejection;

        Attempt(NewMirror mirror, List<ReplicationChoice> choices) {
            this.mirror = mirror;
            this.choices = new ArrayDeque<>(choices);
        }
    }

    /// @param factor the replication factor of all mirrors; null to derive it from each source
    public MirrorCreator(RemoteCluster target, @Nullable Short factor, boolean validateOnly) {
        this.target = target;
        this.factor = factor;
        this.validateOnly = validateOnly;
    }

    /// The replication of each mirror that was created, and the errors of the others. It is partial
    /// if [#create] has failed.
    public Results<String, TopicReplication> results() {
        return results;
    }

    /// For each mirror that is weaker than its source: both replications, the cause and the remedy.
    public SortedMap<String, String> shortfalls() {
        return shortfalls;
    }

    /// Returns the brokers that are down, if a mirror needs more than the live ones.
    public List<Integer> brokersDown() {
        return brokers.stream().filter(id -> !target.view().brokers().containsKey(id)).toList();
    }

    public CompletableFuture<?> create(List<NewMirror> mirrors) {
        var replicated = mirrors.stream().filter(this::needsChoice).toList();
        return readDefaults(replicated)
                .thenCompose(_ -> readBrokers(replicated))
                .thenCompose(_ -> {
                    mirrors.stream()
                            .filter(mirror -> !results.errors().containsKey(mirror.name()))
                            .forEach(mirror ->
                                    attempts.put(
                                            mirror.name(), new Attempt(mirror, choices(mirror))));
                    return tryChoices(attempts.values());
                });
    }

    /// Whether the target's defaults may be too weak, which they never are for one replica.
    private boolean needsChoice(NewMirror mirror) {
        return factor != null || mirror.originalFactor() > 1;
    }

    /// Has the controller validate a mirror with the defaults, which needs no permission beyond
    /// those for creating it. The first probe has one partition, because validation is charged to
    /// the mutation quota. If it fails, all mirrors are probed, since the cause may be its name.
    private CompletableFuture<?> readDefaults(List<NewMirror> mirrors) {
        if (mirrors.isEmpty()) {
            return completedFuture(true);
        }
        CreatableTopic first = probe(mirrors.getFirst()).numPartitions(1);
        var failed = new ArrayList<CreatableTopicResult>();
        return send(List.of(first), true, result -> onProbed(result, _ -> {}))
                .thenCompose(_ -> {
                    List<NewMirror> rest = defaults == null ? mirrors : List.of();
                    var probes = rest.stream().map(MirrorCreator::probe).toList();
                    return send(probes, true, result -> onProbed(result, failed::add));
                })
                .thenRun(() -> {
                    if (defaults == null) {
                        failed.stream().filter(this::isFinal).forEach(this::fail);
                    }
                });
    }

    private static CreatableTopic probe(NewMirror mirror) {
        return mirror.request(ReplicationChoice.DEFAULTS);
    }

    private void onProbed(CreatableTopicResult result, Consumer<CreatableTopicResult> onFailure) {
        if (result.errorCode() == 0) {
            defaults = new Defaults(Math.max(1, result.replicationFactor()), minIsr(result, 1));
        } else {
            onFailure.accept(result);
        }
    }

    /// Whether the error of a probe also rules out a mirror with another replication.
    private boolean isFinal(CreatableTopicResult probed) {
        ErrorCode error = ErrorCode.of(probed.errorCode());
        return error != ErrorCode.POLICY_VIOLATION
                && (error != ErrorCode.INVALID_REPLICATION_FACTOR || factor == null);
    }

    /// Lists the registered brokers if the live ones are too few for a mirror.
    private CompletableFuture<?> readBrokers(List<NewMirror> mirrors) {
        brokers.addAll(target.view().brokers().keySet());
        if (mirrors.stream()
                .allMatch(each ->
                        (factor == null ? each.originalFactor() : factor) <= brokers.size())) {
            return completedFuture(true);
        }
        return target.sendToAny(
                        Apis.DESCRIBE_CLUSTER,
                        _ -> new DescribeClusterRequest().includeFencedBrokers(true))
                .thenAccept(response -> {
                    if (response.errorCode() != 0) {
                        throw new MirrorException(
                                "Cannot list the brokers of the target: "
                                        + ErrorCode.of(response.errorCode()));
                    }
                    response.brokers().forEach(broker -> brokers.add(broker.brokerId()));
                });
    }

    private List<ReplicationChoice> choices(NewMirror mirror) {
        if (!needsChoice(mirror)) {
            return List.of(ReplicationChoice.DEFAULTS);
        }
        Defaults known = requireNonNullElse(defaults, Defaults.UNKNOWN);
        if (factor != null) {
            return ReplicationChoice.between(factor, factor, mirror, known);
        }
        int highest = Math.max(known.factor(), Math.min(mirror.originalFactor(), brokers.size()));
        return ReplicationChoice.between(highest, known.factor(), mirror, known);
    }

    /// Requests each mirror with its next choice, until the target has accepted one or none is
    /// left.
    private CompletableFuture<?> tryChoices(Collection<Attempt> pending) {
        if (pending.isEmpty()) {
            return completedFuture(true);
        }
        var rejected = new ArrayList<Attempt>();
        var topics =
                pending.stream().map(each -> each.mirror.request(each.choices.element())).toList();
        return send(topics, validateOnly, result -> onResult(result, rejected))
                .thenCompose(_ -> tryChoices(rejected));
    }

    private void onResult(CreatableTopicResult result, List<Attempt> rejected) {
        if (result.errorCode() == 0) {
            onCreated(result);
        } else if (result.errorCode() != ErrorCode.POLICY_VIOLATION.code()) {
            fail(result);
        } else {
            Attempt attempt = requireNonNull(attempts.get(result.name()));
            if (attempt.rejection == null) {
                attempt.rejection = failure(result);
            }
            attempt.choices.remove();
            if (attempt.choices.isEmpty()) {
                results.errors().put(result.name(), attempt.rejection);
            } else {
                rejected.add(attempt);
            }
        }
    }

    private void onCreated(CreatableTopicResult result) {
        Attempt attempt = attempts.get(result.name());
        var choice = attempt == null ? ReplicationChoice.DEFAULTS : attempt.choices.element();
        var actual =
                new TopicReplication(
                        Math.max(result.replicationFactor(), choice.factor()),
                        minIsr(result, choice.minIsr()));
        results.values().put(result.name(), actual);
        if (attempt != null && actual.isWeakerThan(attempt.mirror.originalReplication())) {
            shortfalls.put(
                    result.name(),
                    "%s, because %s. %s"
                            .formatted(
                                    actual.comparedTo(attempt.mirror.originalReplication()),
                                    cause(attempt),
                                    TopicReplication.HOW_TO_RAISE));
        }
    }

    private String cause(Attempt attempt) {
        if (attempt.rejection != null) {
            return "the target rejects more: " + attempt.rejection;
        }
        if (factor != null) {
            return "--replication-factor is " + factor;
        }
        return "the target has only %s %s"
                .formatted(brokers.size(), brokers.size() == 1 ? "broker" : "brokers");
    }

    private void fail(CreatableTopicResult result) {
        results.errors().put(result.name(), failure(result));
    }

    private static Results.Failure failure(CreatableTopicResult result) {
        ErrorCode error = ErrorCode.of(result.errorCode());
        String message = requireNonNullElse(result.errorMessage(), error.message());
        if (error == ErrorCode.INVALID_REPLICATION_FACTOR) {
            message +=
                    " Wait until enough brokers are up and uncordoned, or set a lower --replication-factor";
        }
        return new Results.Failure(error, message);
    }

    /// @param fallback the result if the response has no configs, as without DescribeConfigs
    private static int minIsr(CreatableTopicResult result, int fallback) {
        if (result.configs() != null) {
            for (var config : result.configs()) {
                if (config.name().equals(TopicReplication.MIN_ISR) && config.value() != null) {
                    return Integer.parseInt(config.value().strip());
                }
            }
        }
        return fallback;
    }

    private CompletableFuture<?> send(
            List<CreatableTopic> topics,
            boolean isValidation,
            Consumer<CreatableTopicResult> onResult) {
        return Futures.inBatches(
                topics,
                topic -> 1 + topic.numPartitions() + topic.configs().size(),
                RemoteCluster.RECORDS_PER_REQUEST,
                batch -> {
                    var request =
                            new CreateTopicsRequest()
                                    .topics(batch)
                                    .validateOnly(isValidation)
                                    .timeoutMs(TIMEOUT_MS);
                    return target.sendToAny(Apis.CREATE_TOPICS, _ -> request)
                            .thenAccept(response -> response.topics().forEach(onResult));
                });
    }
}
