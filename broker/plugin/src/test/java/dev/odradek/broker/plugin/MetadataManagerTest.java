package dev.odradek.broker.plugin;

import static dev.odradek.broker.plugin.ScriptedManagers.PARTITION;
import static dev.odradek.broker.plugin.ScriptedManagers.SEGMENT;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.broker.tier.store.SegmentCatalog;
import dev.odradek.broker.tier.store.StoreException;
import dev.odradek.log.epoch.EpochEntry;
import dev.odradek.log.remote.CustomMetadata;
import dev.odradek.log.remote.RemotePartitionId;
import dev.odradek.log.remote.RemoteSegment;
import dev.odradek.log.remote.RemoteSegments;
import dev.odradek.log.remote.SegmentState;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Tests a custom `RemoteLogMetadataManager` as the node's catalog.
class MetadataManagerTest {
    private static final long NEVER = TimeUnit.DAYS.toMillis(1);
    private static final RemoteSegment FINISHED =
            SEGMENT.withState(SegmentState.COPY_FINISHED, 2, 3_000)
                    .withCustomMetadata(new CustomMetadata(new byte[] {1}));
    private static final RemoteSegment DELETED =
            FINISHED.withState(SegmentState.DELETE_FINISHED, 2, 4_000);

    private final ScriptedManagers managers = new ScriptedManagers();
    private final Semaphore changes = new Semaphore(0);

    @AfterEach
    void close() {
        managers.close();
    }

    @Test
    void reportsReadinessLeadershipAndStopsInOrder() throws Exception {
        var stopped = new CompletableFuture<Void>();
        managers.script =
                call -> {
                    if (call.startsWith("stop")) {
                        stopped.complete(null);
                    }
                    return "";
                };
        SegmentCatalog catalog = managers.catalog(NEVER);
        catalog.assign(Set.of(), Set.of(PARTITION));
        assertThat(catalog.segments(PARTITION)).isNull();

        catalog.start(_ -> changes.release());
        awaitChange();
        catalog.assign(Set.of(PARTITION), Set.of());
        catalog.release(Set.of(PARTITION));
        await(stopped);

        assertThat(managers.calls)
                .startsWith("configure", "ready", "leads [] follows [orders-3]", "isReady", "list")
                .containsSubsequence("leads [orders-3] follows []", "stop [orders-3]");
        assertThat(catalog.segments(PARTITION)).isNull();
        assertFails(catalog.latest(PARTITION), "orders-3 has no replica on this broker");
    }

    @Test
    void servesItsOwnChangesFromTheCache() throws Exception {
        SegmentCatalog catalog = loaded(NEVER);

        for (RemoteSegment state : List.of(SEGMENT, FINISHED)) {
            await(catalog.record(state));
            assertThat(cached(catalog)).containsExactly(state);
        }
        await(catalog.record(DELETED));

        assertThat(cached(catalog)).isEmpty();
        assertThat(managers.calls).containsOnlyOnce("list");
    }

    @Test
    void repeatedDeletionSucceedsButUnknownCopyFails() throws Exception {
        SegmentCatalog catalog = loaded(NEVER);

        await(catalog.record(DELETED));
        assertFails(catalog.record(FINISHED), "no such segment");
    }

    @Test
    void latestIncludesTheChangesOfOtherBrokers() throws Exception {
        SegmentCatalog follower = loaded(NEVER);
        SegmentCatalog leader = managers.catalog(NEVER);
        await(leader.record(SEGMENT));
        await(leader.record(FINISHED));

        assertThat(cached(follower)).isEmpty();
        RemoteSegments latest = await(follower.latest(PARTITION));
        assertThat(latest.all()).containsExactly(FINISHED);
        assertThat(await(follower.latest(PARTITION))).isSameAs(latest);
    }

    @Test
    void emptyListingIsNoEvidenceOfADeletion() throws Exception {
        SegmentCatalog follower = loaded(NEVER);
        SegmentCatalog leader = managers.catalog(NEVER);
        await(leader.record(SEGMENT));
        await(leader.record(FINISHED));
        assertThat(await(follower.latest(PARTITION)).hasHistory()).isTrue();

        await(leader.record(DELETED));

        assertThat(await(follower.latest(PARTITION)).hasHistory()).isFalse();
    }

    @Test
    void shorterListingIsNoEvidenceOfADeletion() throws Exception {
        SegmentCatalog follower = loaded(NEVER);
        SegmentCatalog leader = managers.catalog(NEVER);
        var next =
                new RemoteSegment(
                        PARTITION,
                        new Uuid(4, 6),
                        20,
                        29,
                        1_000,
                        1,
                        List.of(new EpochEntry(3, 20)),
                        true,
                        null,
                        SegmentState.COPY_STARTED,
                        1,
                        2_000);
        await(leader.record(SEGMENT));
        await(leader.record(FINISHED));
        await(leader.record(next));
        assertThat(await(follower.latest(PARTITION)).all()).hasSize(2);
        await(leader.record(DELETED));

        RemoteSegments latest = await(follower.latest(PARTITION));
        assertThat(latest.all()).containsExactly(next);
        assertThat(latest.deletedUntil()).isZero();
    }

    @Test
    void refreshesFollowers() throws Exception {
        SegmentCatalog follower = loaded(1);
        SegmentCatalog leader = managers.catalog(NEVER);

        await(leader.record(SEGMENT));
        awaitChange();
        assertThat(cached(follower)).containsExactly(SEGMENT);

        await(leader.record(DELETED));
        awaitChange();
        assertThat(cached(follower)).isEmpty();
    }

    @Test
    void slowListingDoesNotUndoALaterChange() throws Exception {
        SegmentCatalog catalog = loaded(NEVER);
        await(catalog.record(SEGMENT));
        var listing = new CompletableFuture<Void>();
        var released = new CompletableFuture<String>();
        managers.script =
                call -> call.equals("list") && listing.complete(null) ? released.join() : "";

        CompletableFuture<RemoteSegments> latest = catalog.latest(PARTITION);
        await(listing);
        await(catalog.record(FINISHED));
        released.complete("");

        assertThat(await(latest).all()).containsExactly(FINISHED);
        assertThat(cached(catalog)).containsExactly(FINISHED);
    }

    @Test
    void listsAsManyPartitionsAtOnceAsThereAreThreads() throws Exception {
        var listings = new Semaphore(0);
        var released = new CompletableFuture<String>();
        managers.script =
                call -> {
                    if (!call.equals("list")) {
                        return "";
                    }
                    listings.release();
                    return released.join();
                };
        SegmentCatalog catalog =
                managers.catalog(Map.of("remote.log.manager.follower.thread.pool.size", "5"));
        catalog.start(_ -> {});

        try {
            for (int index = 0; index < 5; index++) {
                var partition =
                        new RemotePartitionId(
                                PARTITION.topicId(), new TopicPartition("orders", index));
                catalog.assign(Set.of(), Set.of(partition));
            }
            assertThat(listings.tryAcquire(5, 1, TimeUnit.MINUTES)).isTrue();
        } finally {
            released.complete("");
        }
    }

    @Test
    void waitsUntilThePluginHasLoadedThePartition() throws Exception {
        SegmentCatalog catalog = managers.catalog(NEVER);
        var behaviors = new ConcurrentLinkedQueue<>(List.of("no", "", "retriable", "", ""));
        managers.script = call -> call.matches("isReady|list") ? behaviors.remove() : "";
        catalog.assign(Set.of(PARTITION), Set.of());
        CompletableFuture<RemoteSegments> latest = catalog.latest(PARTITION);

        catalog.start(_ -> {});

        assertThat(await(latest).all()).isEmpty();
        assertThat(managers.calls).endsWith("isReady", "isReady", "list", "isReady", "list");
    }

    @Test
    void repeatsAFailedNotification() throws Exception {
        var failed = new CompletableFuture<Void>();
        managers.script =
                call -> {
                    if (call.startsWith("leads") && failed.complete(null)) {
                        throw new IllegalStateException("down");
                    }
                    return "";
                };

        var _ = loaded(NEVER);

        String follows = "leads [] follows [orders-3]";
        assertThat(managers.calls).startsWith("configure", "ready", follows, follows, "isReady");
    }

    @Test
    void keepsTheCacheWhileThePluginFails() throws Exception {
        SegmentCatalog catalog = loaded(NEVER);
        await(catalog.record(SEGMENT));
        managers.script = call -> call.equals("list") ? "missing" : "failed";

        assertFails(catalog.latest(PARTITION), "failed to list the segments of orders-3");
        assertFails(catalog.record(SEGMENT), "failed to record COPY_STARTED");
        assertThat(cached(catalog)).containsExactly(SEGMENT);
    }

    @Test
    void closingFailsPendingCalls() throws Exception {
        SegmentCatalog catalog = loaded(NEVER);
        managers.script = _ -> "never";
        CompletableFuture<Void> recorded = catalog.record(SEGMENT);

        catalog.close();

        assertFails(recorded, "shutting down");
        assertFails(catalog.latest(PARTITION), "shutting down");
        assertThat(managers.calls).contains("close");
    }

    private SegmentCatalog loaded(long refreshMs) throws InterruptedException {
        SegmentCatalog catalog = managers.catalog(refreshMs);
        catalog.start(_ -> changes.release());
        catalog.assign(Set.of(), Set.of(PARTITION));
        awaitChange();
        return catalog;
    }

    private static List<RemoteSegment> cached(SegmentCatalog catalog) {
        return List.copyOf(requireNonNull(catalog.segments(PARTITION)).all());
    }

    private void awaitChange() throws InterruptedException {
        assertThat(changes.tryAcquire(1, TimeUnit.MINUTES)).isTrue();
    }

    private static <R> R await(CompletableFuture<R> future) throws Exception {
        return future.get(1, TimeUnit.MINUTES);
    }

    private static void assertFails(CompletableFuture<?> future, String message) {
        assertThatThrownBy(() -> await(future))
                .cause()
                .isInstanceOf(StoreException.class)
                .hasMessageContaining(message);
    }
}
