package dev.odradek.broker.console.usage;

import dev.odradek.broker.replica.usage.Rates;
import dev.odradek.broker.replica.usage.UsageReport;
import dev.odradek.broker.replica.usage.UsageReport.Remote;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.metadata.TopicImage;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.json.JsonObject;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// The usage of topics and partitions in the whole cluster, from one set of broker results.
///
/// Thread-safe.
public final class TopicUsage {
    /// Has no figures, for responses that do without them.
    public static final TopicUsage UNKNOWN =
            new TopicUsage(new BrokerCache.Results<>(Map.of(), Map.of()));

    /// Above this many, the totals of small topics are not worth their memory.
    private static final int TOTALS_MAX = 20_000;

    private static final int PARTITIONS_SUMMED_AGAIN = 4;

    private final BrokerCache.Results<BrokerReplicas> brokers;
    private final Map<String, Total> totals = new ConcurrentHashMap<>();

    /// The usage of a topic, valid until its partitions change.
    private record Total(TopicImage of, Usage usage) {}

    TopicUsage(BrokerCache.Results<BrokerReplicas> brokers) {
        this.brokers = brokers;
    }

    BrokerCache.Results<BrokerReplicas> brokers() {
        return brokers;
    }

    /// Returns the sum over several topics.
    public Usage of(Collection<TopicImage> topics) {
        return topics.isEmpty()
                ? new Usage(0L, 0L, null, null, false, false)
                : topics.stream().map(this::of).reduce(Usage.NONE, Usage::plus);
    }

    @SuppressWarnings("ReferenceEquality") // an unchanged topic is the same object
    public Usage of(TopicImage topic) {
        if (brokers.values().isEmpty()) {
            // UNKNOWN is never replaced, so it must not accumulate topics.
            return sum(topic);
        }
        Total known = totals.get(topic.name());
        if (known == null || known.of() != topic) {
            known = new Total(topic, withoutPredecessorOf(topic).sum(topic));
            if (totals.size() < TOTALS_MAX || topic.partitions().size() > PARTITIONS_SUMMED_AGAIN) {
                totals.put(topic.name(), known);
            }
        }
        return known.usage();
    }

    /// Omits the results that describe a deleted topic with the name of `topic`. Methods that take
    /// a partition cannot tell the two apart, so call them on the result.
    public TopicUsage withoutPredecessorOf(TopicImage topic) {
        List<Integer> outdated =
                topic.partitions().values().stream()
                        .flatMap(partition -> partition.replicas().stream())
                        .distinct()
                        .filter(broker -> {
                            BrokerReplicas replicas = brokers.values().get(broker);
                            return replicas != null && replicas.describesPredecessorOf(topic);
                        })
                        .toList();
        if (outdated.isEmpty()) {
            return this;
        }
        var current = new TreeMap<>(brokers.values());
        outdated.forEach(current::remove);
        return new TopicUsage(new BrokerCache.Results<>(current, brokers.missing()));
    }

    /// Adds up the partitions. The traffic is that which the brokers report for the topic, and the
    /// growth of the partitions whose leaders report none.
    private Usage sum(TopicImage topic) {
        Usage sum = Usage.NONE;
        var hosts = new HashSet<Integer>();
        for (var each : topic.partitions().entrySet()) {
            PartitionRegistration partition = each.getValue();
            Usage usage = of(new TopicPartition(topic.name(), each.getKey()), partition);
            boolean isEstimated =
                    brokers.values().containsKey(partition.leader())
                            && reported(partition.leader()) == null;
            sum = sum.plus(usage.withRates(isEstimated ? usage.rates() : null, isEstimated));
            hosts.addAll(partition.replicas());
        }
        Rates rates = sum.rates();
        for (int broker : hosts) {
            UsageReport.Topics reported = reported(broker);
            if (reported != null) {
                rates =
                        Usage.sum(
                                rates,
                                reported.rates().getOrDefault(topic.name(), Rates.ZERO),
                                Rates::plus);
            }
        }
        return sum.withRates(rates, sum.isEstimated());
    }

    /// Returns the usage of a partition. Its rates are the growth of the leader's log.
    public Usage of(TopicPartition id, PartitionRegistration partition) {
        Long sizeBytes = null;
        Remote remote = remote(partition.leader(), id);
        boolean lacksReplica = false;
        for (int broker : partition.replicas()) {
            Long replica = size(broker, id);
            lacksReplica |= replica == null;
            sizeBytes = Usage.sum(sizeBytes, replica, Long::sum);
            if (remote == null) {
                remote = remote(broker, id);
            }
        }
        BrokerReplicas.Led led = led(id, partition);
        return led == null
                ? new Usage(sizeBytes, null, remote, null, true, false)
                : new Usage(
                        sizeBytes,
                        Math.max(0, led.end() - led.start()),
                        remote,
                        led.growth(),
                        lacksReplica,
                        true);
    }

    /// Returns the size of one replica in bytes, or null if its broker has not reported it.
    public @Nullable Long size(int broker, TopicPartition id) {
        BrokerReplicas replicas = brokers.values().get(broker);
        return replicas == null ? null : replicas.size(id);
    }

    /// Returns the log start offset, or null if the leader has not reported it.
    public @Nullable Long start(TopicPartition id, PartitionRegistration partition) {
        BrokerReplicas.Led led = led(id, partition);
        return led == null ? null : (Long) led.start();
    }

    /// Returns the high watermark, or null if the leader has not reported it.
    public @Nullable Long end(TopicPartition id, PartitionRegistration partition) {
        BrokerReplicas.Led led = led(id, partition);
        return led == null ? null : (Long) led.end();
    }

    private BrokerReplicas.@Nullable Led led(TopicPartition id, PartitionRegistration partition) {
        BrokerReplicas leader = brokers.values().get(partition.leader());
        return leader == null ? null : leader.led(id);
    }

    private @Nullable Remote remote(int broker, TopicPartition id) {
        UsageReport.Topics reported = reported(broker);
        return reported == null ? null : reported.remote().get(id);
    }

    private UsageReport.@Nullable Topics reported(int broker) {
        BrokerReplicas replicas = brokers.values().get(broker);
        return replicas == null ? null : replicas.reported();
    }

    /// Whether the last query to a broker got no response, so that a page should not wait for it.
    public boolean isUnreachable(int broker) {
        return PeerUsage.NO_RESPONSE.equals(brokers.missing().get(broker));
    }

    /// Whether the last query to a broker succeeded.
    public boolean hasResponded(int broker) {
        return brokers.values().containsKey(broker);
    }

    /// Lists the brokers whose figures are missing, with the reasons, those whose traffic is
    /// estimated, and those that denied the query for record counts.
    public JsonObject gaps() {
        return gaps(Map.of());
    }

    /// @param alsoMissing further brokers and their reasons
    JsonObject gaps(Map<Integer, String> alsoMissing) {
        var missing = new TreeMap<>(alsoMissing);
        missing.putAll(brokers.missing());
        return new JsonObject()
                .with(
                        "missing",
                        missing.entrySet().stream()
                                .map(each ->
                                        new JsonObject()
                                                .with("broker", each.getKey())
                                                .with("reason", each.getValue()))
                                .toList())
                .with(
                        "estimated",
                        brokers.values().keySet().stream()
                                .filter(broker -> reported(broker) == null)
                                .toList())
                .with(
                        "denied",
                        brokers.values().entrySet().stream()
                                .filter(each -> each.getValue().areOffsetsDenied())
                                .map(Map.Entry::getKey)
                                .toList());
    }
}
