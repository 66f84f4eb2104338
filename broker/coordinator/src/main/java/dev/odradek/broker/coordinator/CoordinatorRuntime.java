package dev.odradek.broker.coordinator;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.base.task.Tasks;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.groups.shard.ClientContext;
import dev.odradek.groups.shard.CoordinatorOperation;
import dev.odradek.groups.shard.CoordinatorResult;
import dev.odradek.groups.shard.CoordinatorShard;
import dev.odradek.groups.shard.OperationTable;
import dev.odradek.groups.shard.RecordCodec;
import dev.odradek.groups.shard.ResponseFuture;
import dev.odradek.groups.shard.ShardContext;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.Uuid;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs a coordinator on this node: hosts one shard per internal topic partition that the node
/// leads, and routes requests to them.
///
/// Every request receives exactly one response, on any thread, once its changes are committed. A
/// read shows the committed state. If another node coordinates the request's key, or the shard is
/// still loading, the request receives the API's error response.
///
/// @param <S> the shard type
@OwnedBy("any thread")
public final class CoordinatorRuntime<S extends CoordinatorShard> implements AutoCloseable {
    /// The definition of one coordinator type.
    ///
    /// @param partitionCount the partition count to assume until the internal topic exists
    /// @param name the name in logs and thread names, such as `group-coordinator`
    /// @param threads the number of queues that the shards of one log directory are spread over
    /// @param operations the operations that a shard supports
    /// @param newShard creates a shard
    public record Definition<S extends CoordinatorShard>(
            CoordinatorType type,
            int partitionCount,
            String name,
            int threads,
            OperationTable<S> operations,
            Function<ShardContext, S> newShard,
            RecordCodec codec,
            ShardSettings settings) {}

    private static final Logger LOG = LoggerFactory.getLogger(CoordinatorRuntime.class);

    private final Definition<S> definition;
    private final Clock clock;
    private final Tasks tasks;
    // The threads of each log directory, in order of first use. Guarded by the monitor of
    // `threads`.
    private final List<ShardThreads> threads = new ArrayList<>();
    private final List<Path> directories = new ArrayList<>();
    private final RateLimitedLog eventLog;
    private final AtomicInteger partitionCount;
    private final AtomicBoolean topicSeen = new AtomicBoolean();
    private final ConcurrentHashMap<Integer, ShardDriver<S>> shards = new ConcurrentHashMap<>();
    private final CoordinatorMeters meters;
    private final CoordinatorBudget budget;

    CoordinatorRuntime(
            Definition<S> definition, Clock clock, Tasks tasks, CoordinatorBudget budget) {
        this.definition = definition;
        this.budget = budget;
        this.clock = clock;
        partitionCount = new AtomicInteger(definition.partitionCount());
        meters = new CoordinatorMeters(clock);
        this.tasks = tasks;
        threads.add(new ShardThreads(definition, 0, tasks, meters));
        eventLog =
                RateLimitedLog.forBursts(
                        LOG, threads.getFirst().queue(0)::schedule, "failed group members");
    }

    public CoordinatorType type() {
        return definition.type();
    }

    /// Returns the partition count of the internal topic.
    public int partitionCount() {
        return partitionCount.get();
    }

    /// Returns the internal topic partition that coordinates `key`, which is a group ID, a
    /// transactional ID or a share partition. Source: Kafka 4.3.1
    /// GroupCoordinatorService.partitionFor.
    public int partitionFor(String key) {
        return partitionFor(key, partitionCount.get());
    }

    /// Like [#partitionFor(String)], for an internal topic with `partitionCount` partitions.
    public static int partitionFor(String key, int partitionCount) {
        int hash = key.hashCode();
        return (hash == Integer.MIN_VALUE ? 0 : Math.abs(hash)) % partitionCount;
    }

    // Requests

    /// Submits a request to the shard that owns its key.
    public <Q extends Message, R extends Message> void submit(
            Api<Q, R> api, RequestContext context, Q request, Consumer<R> onResponse) {
        submit(api, new RequestClient(context), request, onResponse, ShardDriver::submit);
    }

    /// Like [#submit], for a request from this broker itself.
    public <Q extends Message, R extends Message> void submitLocal(
            Api<Q, R> api, int apiVersion, Q request, Consumer<R> onResponse) {
        submit(api, new ThisBroker(apiVersion), request, onResponse, ShardDriver::submit);
    }

    private record ThisBroker(int apiVersion) implements ClientContext {
        @Override
        public String clientId() {
            return "";
        }

        @Override
        public String clientHost() {
            return "";
        }

        @Override
        public boolean isThisBroker() {
            return true;
        }
    }

    /// Like [#submit], for a request whose records are written as part of a transaction.
    public <Q extends Message, R extends Message> void submitInTransaction(
            Api<Q, R> api,
            RequestContext context,
            Q request,
            TransactionalWrite transaction,
            Consumer<R> onResponse) {
        submit(
                api,
                new RequestClient(context),
                request,
                onResponse,
                (shard, future, action) -> shard.submitInTransaction(transaction, future, action));
    }

    private <Q extends Message, R extends Message> void submit(
            Api<Q, R> api,
            ClientContext client,
            Q request,
            Consumer<R> onResponse,
            Dispatcher<S> dispatcher) {
        CoordinatorOperation<S, Q, R> operation = definition.operations().of(api);
        var pending = new CoordinatorRequest<>(operation, budget, client, request, onResponse);
        ErrorCode error = operation.check(request, client.apiVersion());
        if (error != ErrorCode.NONE) {
            pending.fail(error);
            return;
        }
        ShardDriver<S> shard = shards.get(partitionFor(operation.key(request)));
        if (shard == null || (shard.log().isInDoubt() && pending.disconnect())) {
            pending.fail(ErrorCode.NOT_COORDINATOR);
            return;
        }
        R response = shard.tryFastPath(operation, client, request);
        if (response == null) {
            pending.trackIn(shard.pendingRequests());
            dispatcher.dispatch(shard, pending, pending::handle);
        } else {
            pending.complete(response);
        }
    }

    /// Submits an operation to a shard, transactionally or not.
    private interface Dispatcher<S extends CoordinatorShard> {
        void dispatch(
                ShardDriver<S> shard,
                ResponseFuture<?> future,
                BiConsumer<S, CoordinatorResult> action);
    }

    /// Writes a transaction marker to a partition of the internal topic.
    ///
    /// @param onEnded called once, on any thread, with NONE when the marker is committed
    public void endTransaction(int partition, TransactionEnd end, Consumer<ErrorCode> onEnded) {
        ShardDriver<S> shard = shards.get(partition);
        if (shard == null) {
            onEnded.accept(ErrorCode.NOT_COORDINATOR);
            return;
        }
        shard.endTransaction(
                end,
                new ResponseFuture<>() {
                    @Override
                    public void complete(ErrorCode none) {
                        onEnded.accept(none);
                    }

                    @Override
                    public void fail(ErrorCode error) {
                        onEnded.accept(error);
                    }
                });
    }

    /// Submits the parts of one request, each to the shard of its own key. The responses are in
    /// request order. See [HeldReads] for their memory.
    public <Q extends Message, R extends Message> void submitEach(
            Api<Q, R> api,
            RequestContext context,
            List<Q> requests,
            Consumer<List<R>> onResponses) {
        var reads = new HeldReads(context, api.key());
        var responses = new ResultCollector<>(requests.size(), reads.releasingBefore(onResponses));
        for (int i = 0; i < requests.size(); i++) {
            int index = i;
            submit(
                    api,
                    new RequestClient(context),
                    requests.get(i),
                    response -> responses.set(index, response),
                    (shard, future, action) -> shard.submit(future, reads.holding(action)));
        }
    }

    /// Submits a request to all local shards, for APIs without a key.
    public <Q extends Message, R extends Message> void submitToAll(
            Api<Q, R> api, RequestContext context, Q request, Consumer<List<R>> onResponses) {
        CoordinatorOperation<S, Q, R> operation = definition.operations().of(api);
        List<ShardDriver<S>> all = List.copyOf(shards.values());
        var reads = new HeldReads(context, api.key());
        var responses = new ResultCollector<>(all.size(), reads.releasingBefore(onResponses));
        for (int i = 0; i < all.size(); i++) {
            int index = i;
            var pending =
                    new CoordinatorRequest<>(
                            operation,
                            budget,
                            new RequestClient(context),
                            request,
                            (R response) -> responses.set(index, response));
            pending.trackIn(all.get(i).pendingRequests());
            all.get(i).submit(pending, reads.<S>holding(pending::handle));
        }
    }

    /// Runs a read-only query on all local shards. Shards that are loading are omitted. The future
    /// may complete on any thread.
    public <T> CompletableFuture<List<T>> queryAll(Function<S, T> query) {
        Collection<CompletableFuture<Optional<T>>> results = queryEach(query).values();
        return CompletableFuture.allOf(results.toArray(CompletableFuture<?>[]::new))
                .thenApply(_ -> results.stream().flatMap(each -> each.join().stream()).toList());
    }

    /// Like [#queryAll], for callers that do not wait for a blocked shard. Returns the result of
    /// [#query] for each partition.
    public <T> Map<Integer, CompletableFuture<Optional<T>>> queryEach(Function<S, T> query) {
        var results = new LinkedHashMap<Integer, CompletableFuture<Optional<T>>>();
        shards.keySet().forEach(partition -> results.put(partition, query(partition, query)));
        return results;
    }

    /// Runs a query on the committed state of one shard. The result is empty if the shard is
    /// unavailable.
    public <T> CompletableFuture<Optional<T>> query(int partition, Function<S, T> query) {
        ShardDriver<S> driver = shards.get(partition);
        if (driver == null) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        var result = new CompletableFuture<Optional<T>>();
        var response =
                new ResponseFuture<Optional<T>>() {
                    @Override
                    public void complete(Optional<T> known) {
                        result.complete(known);
                    }

                    @Override
                    public void fail(ErrorCode error) {
                        result.complete(Optional.empty());
                    }
                };
        driver.query(response, query);
        return result;
    }

    /// Returns the partitions of the local shards.
    public List<Integer> partitions() {
        return List.copyOf(shards.keySet());
    }

    /// Returns the number of shards in the state `LOADING`, `ACTIVE` or `FAILED`.
    public int count(ShardState state) {
        return (int) shards.values().stream().filter(each -> each.state() == state).count();
    }

    public CoordinatorMeters meters() {
        return meters;
    }

    /// Groups keys by the shard that owns them.
    public Collection<List<String>> byShard(Collection<String> keys) {
        var byPartition = new HashMap<Integer, List<String>>();
        for (String key : keys) {
            byPartition.computeIfAbsent(partitionFor(key), _ -> new ArrayList<>()).add(key);
        }
        return byPartition.values();
    }

    // Cluster metadata changes

    /// Sets the actual partition count of the internal topic, overriding the setting. Only the
    /// first call has an effect, so as in Kafka a key keeps its partition until the node restarts.
    public void onTopicPartitionCount(int partitions) {
        if (!topicSeen.getAndSet(true)) {
            partitionCount.set(partitions);
        }
    }

    /// Loads the shard of a partition that this node now leads, in the leader epoch of `log`. Does
    /// nothing if a shard already exists for the same or a later epoch.
    public void onElection(CoordinatorLog log) {
        shards.compute(
                log.partition(),
                (_, before) -> {
                    if (before != null && before.log().leaderEpoch() >= log.leaderEpoch()) {
                        return before;
                    }
                    if (before != null) {
                        before.close();
                    }
                    return load(log, new ReloadBackoff(clock), 0);
                });
    }

    /// Unloads the shard of a partition that this node no longer leads.
    public void onResignation(int partition) {
        shards.computeIfPresent(
                partition,
                (_, before) -> {
                    before.close();
                    return null;
                });
    }

    /// Closes the connections of the requests that wait for a shard whose partition is in doubt.
    public void onDoubt() {
        for (ShardDriver<S> shard : shards.values()) {
            if (shard.log().isInDoubt()) {
                for (ResponseFuture<?> waiting : List.copyOf(shard.pendingRequests())) {
                    if (waiting instanceof CoordinatorRequest<?, ?, ?> request) {
                        request.disconnect();
                    }
                }
            }
        }
    }

    /// Calls [CoordinatorShard#onTopicsDeleted] on all shards.
    public void onTopicsDeleted(Map<String, Uuid> deleted) {
        for (ShardDriver<S> driver : shards.values()) {
            driver.submitInBackground((shard, result) -> shard.onTopicsDeleted(deleted, result));
        }
    }

    /// Fails all pending requests, so that clients rediscover the coordinator, and stops the
    /// threads.
    @Override
    public void close() {
        List.copyOf(shards.keySet()).forEach(this::onResignation);
        List<ShardThreads> all;
        synchronized (threads) {
            all = List.copyOf(threads);
        }
        all.forEach(ShardThreads::close);
    }

    private ShardThreads threadsOf(Path directory) {
        synchronized (threads) {
            if (!directories.contains(directory)) {
                directories.add(directory);
            }
            int ordinal = directories.indexOf(directory);
            if (ordinal == threads.size()) {
                threads.add(new ShardThreads(definition, ordinal, tasks, meters));
            }
            return threads.get(ordinal);
        }
    }

    /// @param backoff the backoff for reloading the shard after a failure
    private ShardDriver<S> load(CoordinatorLog log, ReloadBackoff backoff, long delayMs) {
        ShardThreads shardThreads = threadsOf(log.logDirectory());
        var driver =
                new ShardDriver<>(
                        definition,
                        log,
                        shardThreads.queue(log.partition()),
                        shardThreads.loaders(),
                        clock,
                        meters,
                        budget,
                        cause -> reload(log, backoff, cause),
                        backoff::onWritten,
                        eventLog);
        driver.start(delayMs);
        return driver;
    }

    /// Reloads the shard in the same leader epoch.
    private void reload(CoordinatorLog log, ReloadBackoff backoff, ReloadBackoff.Cause cause) {
        shards.computeIfPresent(
                log.partition(),
                (_, before) -> {
                    if (!before.log().equals(log)) {
                        return before;
                    }
                    before.close();
                    return load(log, backoff, backoff.onFailure(cause));
                });
    }
}
