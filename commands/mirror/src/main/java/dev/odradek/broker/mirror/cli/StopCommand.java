package dev.odradek.broker.mirror.cli;

import dev.odradek.base.time.Clock;
import dev.odradek.broker.mirror.MirrorStop;
import dev.odradek.broker.mirror.cluster.MirrorException;
import dev.odradek.broker.mirror.cluster.StopWarning;
import dev.odradek.broker.mirror.topics.MirroredTopics;
import dev.odradek.broker.mirror.topics.UnfinishedTransaction;
import org.jspecify.annotations.Nullable;

/// Runs a [MirrorStop], and prints its result.
///
/// @param source null for `stop --now`, which does not contact the source
record StopCommand(@Nullable BlockingCluster source, BlockingCluster target, Output output) {
    boolean run(MirrorOptions options, Clock clock) {
        var topics = MirroredTopics.select(target.connect(), options.topics());
        if (ClusterPermission.isMissing(target, topics)) {
            throw new MirrorException("No mirror was stopped. " + ClusterPermission.MISSING);
        }
        if (source != null) {
            source.connect();
        }
        var stop =
                new MirrorStop(
                        target.remote(),
                        clock,
                        options.topics(),
                        options.timeoutMs(),
                        reason -> output.print("waiting", "Waiting: " + reason),
                        this::printAborted);
        MirrorStop.Result result =
                target.call(_ ->
                        source == null
                                ? stop.now(options.groups())
                                : stop.planned(source.remote(), options.groups()));
        result.warnings().forEach(this::printWarning);
        if (source == null && !result.topics().isEmpty()) {
            output.print(
                    "note",
                    "The source was not compared. Its latest records and offsets may be missing, and share groups were not copied");
        }
        result.offsetsAges().forEach(age -> OffsetsAgeLine.print(age, clock.wallMs(), output));
        for (String topic : result.topics()) {
            output.print(
                    "stopped",
                    "Topic " + topic + " is writable",
                    json -> json.field("topic", topic));
        }
        if (result.topics().isEmpty()) {
            output.warning(
                    "No mirror was left to stop: the target's topics that match %s were already writable"
                            .formatted(options.topics()));
        }
        return true;
    }

    private void printWarning(StopWarning warning) {
        output.print(
                Output.WARNING,
                warning.message(),
                json ->
                        json.field("subject", warning.subject().toString())
                                .field("name", warning.name())
                                .field(
                                        "partitions",
                                        warning.partitions().stream()
                                                .map(String::valueOf)
                                                .toList()));
    }

    private void printAborted(UnfinishedTransaction each) {
        output.print(
                "aborted",
                "Aborted the transaction of producer %s in %s, from offset %s"
                        .formatted(each.producerId(), each.partition(), each.firstOffset()),
                json ->
                        json.field("topic", each.partition().topic())
                                .field("partition", each.partition().partition())
                                .field("producerId", Long.toString(each.producerId()))
                                .field("firstOffset", each.firstOffset()));
    }
}
