package dev.odradek.broker.mirror.cli;

import dev.odradek.base.time.Clock;
import dev.odradek.broker.mirror.cluster.RemoteMetadata;
import dev.odradek.broker.mirror.cluster.Retry;
import dev.odradek.broker.mirror.cluster.Selection;
import dev.odradek.broker.mirror.cluster.StopWarning;
import dev.odradek.broker.mirror.groups.Holdups;
import dev.odradek.broker.mirror.groups.Waivers;
import dev.odradek.broker.mirror.topics.UnfinishedTransaction;
import dev.odradek.metadata.TopicMirror;

/// Runs `unblock-groups`: lets group offsets pass the [Holdups] that the selected mirrors have now.
/// It changes no topic, and running copiers notice it within seconds.
record UnblockCommand(BlockingCluster source, BlockingCluster target, Clock clock, Output output) {
    private static final long TIMEOUT_MS = 30_000;

    boolean run(Selection topics) {
        RemoteMetadata from = source.connect();
        topics.unmatched(target.connect().topics().keySet())
                .forEach(each -> output.warning(StopWarning.unmatched("topic", each).message()));
        var retry =
                new Retry(
                        target.remote().loop(),
                        clock,
                        TIMEOUT_MS,
                        reason -> output.print("waiting", "Waiting: " + reason));
        Holdups waived =
                target.call(remote -> retry.run(() -> Waivers.grant(from, remote, topics)));
        waived.topics().forEach(this::printTopic);
        waived.transactions().forEach(this::printTransaction);
        if (waived.isEmpty()) {
            output.print(
                    "empty",
                    "Nothing was changed: these mirrors have no open transaction, and none is halted or missing in a way that holds back offsets");
        } else {
            output.warning(
                    "After a switch to the target, an application may skip input whose output was in those topics or transactions");
        }
        return true;
    }

    private void printTopic(String topic, TopicMirror.Stage stage) {
        output.print(
                "unblocked",
                "Group offsets no longer wait for topic %s, which %s. %s"
                        .formatted(
                                topic,
                                Holdups.condition(stage),
                                stage == TopicMirror.Stage.CLOSING
                                        ? "A stop copies its own offsets, and aborts its open transactions"
                                        : "Its own offsets are not copied meanwhile"),
                json -> json.field("topic", topic));
    }

    private void printTransaction(UnfinishedTransaction open) {
        output.print(
                "unblocked",
                "Group offsets no longer wait for the transaction in %s from offset %s. A stop aborts it if it is still open"
                        .formatted(open.partition(), open.firstOffset()),
                json ->
                        json.field("topic", open.partition().topic())
                                .field("partition", open.partition().partition())
                                .field("firstOffset", open.firstOffset()));
    }
}
