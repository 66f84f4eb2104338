package dev.odradek.broker.coordinator;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.base.retry.ExponentialBackoff;
import dev.odradek.base.task.Tasks;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.groups.shard.ClientContext;
import dev.odradek.groups.shard.CoordinatorResult;
import dev.odradek.groups.shard.CoordinatorShard;
import dev.odradek.groups.shard.Operation;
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
/// Every request receives exactly one response, on any thread, once its changes are committed. If
/// its key is coordinated by another node or its shard is loading, it receives the API's error
/// response.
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
    public record Plan<S extends CoordinatorShard>(
            CoordinatorType type,
            int partitionCount,
            String name,
            int threads,
            OperationTable<S> operations,
            Function<ShardContext, S> newShard,
            RecordCodec codec,
            ShardSettings settings) {}

    private static final Logger LOG = LoggerFactory.getLogger(CoordinatorRuntime.class);

    private static final long RELOAD_FIRST_MS = 10;
    private static final long RELOAD_LAST_MS = 30_000;

    private final Plan<S> plan;
    private final Clock clock;
    private final Tasks tasks;
    // The threads of each log directory, in order of first use. Guarded by the monitor of
    // `threads`.
    private final List<ShardThreads> threads = new ArrayList<>();
    private final List<Path> directories = new ArrayList<>();
    private final RateLimitedLog news;
    private final AtomicInteger partitionCount;
    private final AtomicBoolean topicSeen = new AtomicBoolean();
    private final ConcurrentHashMap<Integer, ShardDriver<S>> shards = new ConcurrentHashMap<>();
    private final CoordinatorMeters meters;

    CoordinatorRuntime(Plan<S> plan, Clock clock, Tasks tasks) {
        this.plan = plan;
        this.clock = clock;
        partitionCount = new AtomicInteger(plan.partitionCount());
        meters = new CoordinatorMeters(clock);
        this.tasks = tasks;
        threads.add(new ShardThreads(plan, 0, tasks, meters));
        news =
                RateLimitedLog.forBursts(
                        LOG,
                        threads.getFirst().queue(0)::schedule,
                        "group members failed and were removed");
    }

    public CoordinatorType type() {
        return plan.type();
    }

    /// Returns the partition count of the internal topic.
    public int partitionCount() {
        return partitionCount.get();
    }

    /// Returns the internal topic partition that coordinates `key`, which is a group ID, a
    /// transactional ID or a share partition. Source: Kafka 4.3.1
    /// GroupCoordinatorService.partitionFor.
    public int partitionFor(String key) {
        int hash = key.hashCode();
        return (hash == Integer.MIN_VALUE ? 0 : Math.abs(hash)) % partitionCount.get();
    }

    // Requests

    /// Submits a request to the shard that owns its key.
    public <Q extends Message, R extends Message> void ask(
            Api<Q, R> api, RequestContext context, Q request, Consumer<R> onResponse) {
        ask(api, new RequestClient(context), request, onResponse, ShardDriver::decide);
    }

    /// Like [#ask], for a request from this broker itself.
    public <Q extends Message, R extends Message> void askHere(
            Api<Q, R> api, int apiVersion, Q request, Consumer<R> onResponse) {
        ask(api, new ThisBroker(apiVersion), request, onResponse, ShardDriver::decide);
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

    /// Like [#ask], for a request whose records are written as part of a transaction.
    public <Q extends Message, R extends Message> void askInTransaction(
            Api<Q, R> api,
            RequestContext context,
            Q request,
            TransactionalWrite transaction,
            Consumer<R> onResponse) {
        ask(
                api,
                new RequestClient(context),
                request,
                onResponse,
                (shard, future, decision) ->
                        shard.decideInTransaction(transaction, future, decision));
    }

    private <Q extends Message, R extends Message> void ask(
            Api<Q, R> api, ClientContext client, Q request, Consumer<R> onResponse, Way<S> way) {
        Operation<S, Q, R> operation = plan.operations().of(api);
        var asked = new CoordinatorRequest<>(operation, client, request, onResponse);
        ErrorCode error = operation.check(request, client.apiVersion());
        if (error != ErrorCode.NONE) {
            asked.fail(error);
            return;
        }
        ShardDriver<S> shard = shards.get(partitionFor(operation.key(request)));
        if (shard == null) {
            asked.fail(ErrorCode.NOT_COORDINATOR);
            return;
        }
        R answer = shard.answerAtOnce(operation, client, request);
        if (answer == null) {
            asked.trackIn(shard.unanswered());
            way.decide(shard, asked, asked::decide);
        } else {
            asked.complete(answer);
        }
    }

    /// Submits an operation to a shard, transactionally or not.
    private interface Way<S extends CoordinatorShard> {
        void decide(
                ShardDriver<S> shard,
                ResponseFuture<?> future,
                BiConsumer<S, CoordinatorResult> decision);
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
    /// request order.
    public <Q extends Message, R extends Message> void askEach(
            Api<Q, R> api,
            RequestContext context,
            List<Q> requests,
            Consumer<List<R>> onResponses) {
        var responses = new ResultCollector<>(requests.size(), onResponses);
        for (int i = 0; i < requests.size(); i++) {
            int index = i;
            ask(api, context, requests.get(i), response -> responses.set(index, response));
        }
    }

    /// Submits a request to all local shards, for APIs without a key.
    public <Q extends Message, R extends Message> void askAll(
            Api<Q, R> api, RequestContext context, Q request, Consumer<List<R>> onResponses) {
        Operation<S, Q, R> operation = plan.operations().of(api);
        List<ShardDriver<S>> all = List.copyOf(shards.values());
        var responses = new ResultCollector<>(all.size(), onResponses);
        for (int i = 0; i < all.size(); i++) {
            int index = i;
            var asked =
                    new CoordinatorRequest<>(
                            operation,
                            new RequestClient(context),
                            request,
                            (R response) -> responses.set(index, response));
            asked.trackIn(all.get(i).unanswered());
            all.get(i).decide(asked, asked::decide);
        }
    }

    /// Runs a read-only query on all local shards. Shards that are loading are omitted. The future
    /// may complete on any thread.
    public <T> CompletableFuture<List<T>> tell(Function<S, T> question) {
        var told = new CompletableFuture<List<T>>();
        List<ShardDriver<S>> all = List.copyOf(shards.values());
        var answers =
                new ResultCollector<Optional<T>>(
                        all.size(),
                        each -> told.complete(each.stream().flatMap(Optional::stream).toList()));
        for (int i = 0; i < all.size(); i++) {
            int index = i;
            var answer =
                    new ResponseFuture<T>() {
                        @Override
                        public void complete(T known) {
                            answers.set(index, Optional.of(known));
                        }

                        @Override
                        public void fail(ErrorCode error) {
                            answers.set(index, Optional.empty());
                        }
                    };
            all.get(i).decide(answer, (shard, _) -> answer.complete(question.apply(shard)));
        }
        return told;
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
    public void topicHas(int partitions) {
        if (!topicSeen.getAndSet(true)) {
            partitionCount.set(partitions);
        }
    }

    /// Loads the shard of a partition that this node now leads in the log's leader epoch. A
    /// repeated call for the same epoch does nothing.
    public void lead(CoordinatorLog log) {
        shards.compute(
                log.partition(),
                (_, before) -> {
                    if (before != null && before.log().leaderEpoch() >= log.leaderEpoch()) {
                        return before;
                    }
                    if (before != null) {
                        before.close();
                    }
                    return load(log, new ExponentialBackoff(RELOAD_FIRST_MS, RELOAD_LAST_MS), 0);
                });
    }

    /// Unloads the shard of a partition that this node no longer leads.
    public void resign(int partition) {
        shards.computeIfPresent(
                partition,
                (_, before) -> {
                    before.close();
                    return null;
                });
    }

    /// Calls [CoordinatorShard#onTopicsDeleted] on all shards.
    public void onTopicsDeleted(Map<String, Uuid> deleted) {
        for (ShardDriver<S> driver : shards.values()) {
            driver.decideEventually((shard, result) -> shard.onTopicsDeleted(deleted, result));
        }
    }

    /// Fails all pending requests, so that clients rediscover the coordinator, and stops the
    /// threads.
    @Override
    public void close() {
        List.copyOf(shards.keySet()).forEach(this::resign);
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
                threads.add(new ShardThreads(plan, ordinal, tasks, meters));
            }
            return threads.get(ordinal);
        }
    }

    /// @param broken the backoff for reloading the shard after a failure
    private ShardDriver<S> load(CoordinatorLog log, ExponentialBackoff broken, long pauseMs) {
        ShardThreads own = threadsOf(log.logDirectory());
        var driver =
                new ShardDriver<>(
                        plan,
                        log,
                        own.queue(log.partition()),
                        own.loaders(),
                        clock,
                        meters,
                        () -> reload(log, broken),
                        broken::onSuccess,
                        news);
        driver.start(pauseMs);
        return driver;
    }

    /// Reloads the shard in the same leader epoch.
    private void reload(CoordinatorLog log, ExponentialBackoff broken) {
        shards.computeIfPresent(
                log.partition(),
                (_, before) -> {
                    if (!before.log().equals(log)) {
                        return before;
                    }
                    before.close();
                    return load(log, broken, broken.onFailure());
                });
    }
}
