package dev.odradek.broker.mirror;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.mirror.cluster.ModelCluster;
import dev.odradek.broker.mirror.cluster.Selection;
import dev.odradek.broker.mirror.cluster.StopWarning;
import dev.odradek.broker.mirror.cluster.VirtualLoop;
import dev.odradek.broker.mirror.groups.Committed;
import dev.odradek.broker.mirror.groups.Holdups;
import dev.odradek.broker.mirror.groups.Waivers;
import dev.odradek.broker.mirror.topics.UnfinishedTransaction;
import dev.odradek.metadata.TopicMirror;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/// A source with the topic `orders`, which ends at offset 10, and an empty target.
class TwoClusters {
    static final Selection ALL = Selection.ALL;

    final VirtualLoop loop = new VirtualLoop();
    final ModelCluster source = new ModelCluster(loop, true);
    final ModelCluster target = new ModelCluster(loop, false);
    final ModelCluster.Topic orders = source.create("orders", 10);
    final List<UnfinishedTransaction> aborted = new ArrayList<>();
    private final RandomGenerator random = new SplittableRandom(1);

    Mirror run() {
        var mirror =
                new Mirror(
                        source.connect(),
                        target.connect(),
                        loop,
                        random,
                        new Mirror.Options(ALL, ALL, 0, null, 1_000));
        mirror.start();
        settle();
        return mirror;
    }

    void settle() {
        loop.runFor(10_000);
    }

    TopicMirror state(String topic) {
        return requireNonNull(target.topic(topic).mirror());
    }

    MirrorStop.Result stopNow() {
        return await(stop().now(ALL));
    }

    MirrorStop.Result stopAsPlanned() {
        return await(stop().planned(source.connect(), ALL));
    }

    MirrorStop.Result stopAsPlanned(Selection topics, Selection groups) {
        return await(stop(topics).planned(source.connect(), groups));
    }

    /// Runs `unblock-groups` for all topics.
    Holdups unblock() {
        return await(
                source.connect()
                        .refresh()
                        .thenCompose(view -> Waivers.grant(view, target.connect(), ALL)));
    }

    static Selection allExcept(String names) {
        return new Selection(ALL.included(), Selection.of(names).included());
    }

    static List<String> messages(MirrorStop.Result result) {
        return result.warnings().stream().map(StopWarning::message).toList();
    }

    /// An offset as a consumer commits it.
    static Committed consumed(long offset) {
        return new Committed(offset, "note", 7);
    }

    static Committed copied(long offset) {
        return new Committed(offset, "note", -1);
    }

    MirrorStop stop() {
        return stop(ALL);
    }

    MirrorStop stop(Selection topics) {
        return new MirrorStop(target.connect(), loop, topics, 8_000, _ -> {}, aborted::add);
    }

    <T> T await(CompletableFuture<T> result) {
        loop.runFor(30_000);
        assertThat(result).isDone();
        return result.join();
    }
}
