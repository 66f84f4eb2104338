package dev.odradek.broker.simulation.workload.balancer;

import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.wire.TopicPartition;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/// The balancer's settings in a metadata image. They are parsed here again, so that the invariants
/// do not depend on the balancer's code.
public record RequestedBalance(
        String mode,
        List<Integer> drain,
        String exclude,
        long deadMs,
        int diskPercent,
        long bytesPerSecond,
        long frozenMs) {
    static final String PREFIX = "odradek.balancer.";

    public static RequestedBalance of(ClusterImage image) {
        Map<String, String> values = image.configs().of(ConfigResource.ALL_BROKERS);
        return new RequestedBalance(
                values.getOrDefault(PREFIX + "mode", "off"),
                Arrays.stream(values.getOrDefault(PREFIX + "drain", "").split(","))
                        .filter(id -> !id.isEmpty())
                        .map(Integer::valueOf)
                        .toList(),
                values.getOrDefault(PREFIX + "exclude", ""),
                Long.parseLong(values.getOrDefault(PREFIX + "dead.ms", "1800000")),
                Integer.parseInt(values.getOrDefault(PREFIX + "disk.percent", "80")),
                Long.parseLong(values.getOrDefault(PREFIX + "bytes.per.second", "52428800")),
                Long.parseLong(values.getOrDefault(PREFIX + "frozen.ms", "1500")));
    }

    boolean acts() {
        return balances() || mode.equals("heal");
    }

    boolean fencesEarly() {
        return acts() && frozenMs > 0;
    }

    boolean balances() {
        return mode.equals("balance");
    }

    boolean excludes(TopicPartition partition) {
        return partition.topic().matches(exclude);
    }

    long boundBytes(long capacityBytes) {
        return capacityBytes / 100 * diskPercent + capacityBytes % 100 * diskPercent / 100;
    }
}
