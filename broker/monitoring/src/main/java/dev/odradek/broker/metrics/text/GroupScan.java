package dev.odradek.broker.metrics.text;

import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.broker.coordinator.CoordinatorRuntime;
import dev.odradek.groups.GroupCoordinatorShard;
import dev.odradek.groups.GroupProgress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.slf4j.LoggerFactory;

/// Reads the offsets of all groups that this broker coordinates, a few thousand at a time, so that
/// neither the heap nor a coordinator's thread is occupied by all of them at once.
record GroupScan(CoordinatorRuntime<GroupCoordinatorShard> groups) {
    private static final RateLimitedLog timeouts =
            RateLimitedLog.forFailures(LoggerFactory.getLogger(GroupScan.class));

    private static final int POSITIONS_PER_QUERY = 5_000;

    /// A shard blocks if its disk has stalled and that has not been detected yet.
    private static final long TIMEOUT_MS = 2_000;

    /// @return the number of shards whose groups are missing, wholly or in part
    int forEach(Consumer<GroupProgress> visitor) {
        var shards = groups.queryEach(GroupCoordinatorShard::groupIds);
        await(CompletableFuture.allOf(shards.values().toArray(CompletableFuture<?>[]::new)));
        int unavailable = 0;
        for (var shard : shards.entrySet()) {
            Optional<List<String>> ids = shard.getValue().getNow(Optional.empty());
            if (ids.isEmpty() || !visit(shard.getKey(), ids.get(), visitor)) {
                unavailable++;
            }
        }
        return unavailable;
    }

    private boolean visit(int partition, List<String> ids, Consumer<GroupProgress> visitor) {
        int visited = 0;
        while (visited < ids.size()) {
            List<String> rest = ids.subList(visited, ids.size());
            var query = groups.query(partition, shard -> shard.progress(rest, POSITIONS_PER_QUERY));
            await(query);
            Optional<List<Optional<GroupProgress>>> page = query.getNow(Optional.empty());
            if (page.isEmpty()) {
                return false;
            }
            page.get().forEach(group -> group.ifPresent(visitor));
            visited += page.get().size();
        }
        return true;
    }

    private static void await(CompletableFuture<?> query) {
        try {
            query.get(TIMEOUT_MS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } catch (TimeoutException _) {
            timeouts.warn(
                    "Timed out after %d ms waiting for a partition of the group coordinator. This scrape omits the lag of its groups"
                            .formatted(TIMEOUT_MS));
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        }
    }
}
