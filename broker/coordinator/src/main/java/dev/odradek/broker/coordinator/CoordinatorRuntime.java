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

/// A coordinator on this node: a shard for each partition of its internal topic that is led here,
/// and the way of all requests to them.
///
/// Every request is answered once, by any thread, when what it changed is committed; with an error
/// in the shape of its API when its key is coordinated elsewhere or being loaded.
///
/// @param <S> its shards
@OwnedBy("any thread")
public final class CoordinatorRuntime<S extends CoordinatorShard> implements AutoCloseable {
    /// What makes one kind of coordinator.
    ///
    /// @param partitionCount of the internal topic, as long as that is not there
    /// @param name for logs and threads: `group-coordinator`
    /// @param threads how many queues the shards of one log directory are spread over
    /// @param operations what can be asked of a shard
    /// @param newShard makes a shard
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
    // The threads of each directory, in the order of first use. Guarded by the monitor of threads.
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
                        "members were lost by their groups");
    }

    public CoordinatorType type() {
        return plan.type();
    }

    /// Of the internal topic.
    public int partitionCount() {
        return partitionCount.get();
    }

    /// The partition of the internal topic that coordinates `key`: a group id, a transactional id
    /// or a share partition. Source: Kafka 4.3.1 GroupCoordinatorService.partitionFor.
    public int partitionFor(String key) {
        int hash = key.hashCode();
        return (hash == Integer.MIN_VALUE ? 0 : Math.abs(hash)) % partitionCount.get();
    }

    // Requests.

    /// Has the shard of the request's key decide.
    public <Q extends Message, R extends Message> void ask(
            Api<Q, R> api, RequestContext context, Q request, Consumer<R> onResponse) {
        ask(api, new RequestClient(context), request, onResponse, ShardDriver::decide);
    }

    /// As [#ask], for this broker itself.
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

    /// As [#ask], where what the shard writes is a part of a transaction.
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

    /// How a shard is to decide.
    private interface Way<S extends CoordinatorShard> {
        void decide(
                ShardDriver<S> shard,
                ResponseFuture<?> future,
                BiConsumer<S, CoordinatorResult> decision);
    }

    /// Ends a transaction in a partition of the internal topic.
    ///
    /// @param onEnded told once, by any thread: NONE when the marker is committed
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

    /// Asks the parts of one request, each about its own key; the responses come in their order.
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

    /// Asks all shards that are here, for APIs without a key.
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

    /// Has all shards that are here tell something of themselves, changing nothing. Those that are
    /// being loaded tell nothing. Any thread may complete the answer.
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

    /// How many shards are in that state: `LOADING`, `ACTIVE` or `FAILED`.
    public int count(ShardState state) {
        return (int) shards.values().stream().filter(each -> each.state() == state).count();
    }

    public CoordinatorMeters meters() {
        return meters;
    }

    /// Splits keys by the shard that they belong to.
    public Collection<List<String>> byShard(Collection<String> keys) {
        var byPartition = new HashMap<Integer, List<String>>();
        for (String key : keys) {
            byPartition.computeIfAbsent(partitionFor(key), _ -> new ArrayList<>()).add(key);
        }
        return byPartition.values();
    }

    // The cluster's metadata.

    /// The internal topic has that many partitions, whatever the settings say. The first time
    /// counts: a key stays where it is until the node starts again, as with Kafka.
    public void topicHas(int partitions) {
        if (!topicSeen.getAndSet(true)) {
            partitionCount.set(partitions);
        }
    }

    /// This node leads the partition now, in the log's leader epoch: loads its shard. Again for the
    /// same epoch does nothing.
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

    /// This node does not lead the partition any more.
    public void resign(int partition) {
        shards.computeIfPresent(
                partition,
                (_, before) -> {
                    before.close();
                    return null;
                });
    }

    /// As [CoordinatorShard#onTopicsDeleted], for all shards.
    public void onTopicsDeleted(Map<String, Uuid> deleted) {
        for (ShardDriver<S> driver : shards.values()) {
            driver.decideEventually((shard, result) -> shard.onTopicsDeleted(deleted, result));
        }
    }

    /// Sends everyone who waits to look for another coordinator, and ends the threads.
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

    /// @param broken how long to wait when it has to be loaded anew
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

    /// Loads the shard anew in the same epoch.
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
