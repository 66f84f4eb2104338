package dev.odradek.broker.coordinator;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.base.net.PeerAddress;
import dev.odradek.base.retry.ExponentialBackoff;
import dev.odradek.base.text.LogText;
import dev.odradek.broker.coordinator.CoordinatorDirectory.Endpoint;
import dev.odradek.broker.coordinator.CoordinatorDirectory.Located;
import dev.odradek.broker.peer.PeerOutcome;
import dev.odradek.broker.peer.Purposes;
import dev.odradek.groups.sharestate.SharePartitionKey;
import dev.odradek.groups.sharestate.ShareStateApi;
import dev.odradek.groups.sharestate.ShareStateApi.Part;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Message;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A client for one API of the share coordinators. It retries with exponential backoff while a
/// coordinator is unavailable, moving or loading, and calls this broker's own coordinator without a
/// connection.
///
/// Each share partition is routed independently. Partitions queued for the same broker are batched
/// into one request per group.
///
/// Source: Kafka 4.3.1 PersisterStateManager.
///
/// @param <Q> the request type
/// @param <R> the response type
/// @param <P> the per-partition request data
/// @param <A> the per-partition result
@OwnedBy("any thread")
final class ShareStateAsker<Q extends Message, R extends Message, P, A> {
    private static final Logger log =
            LoggerFactory.getLogger("dev.odradek.broker.coordinator.ShareStateAsker");

    private static final long PAUSE_MS_FIRST = 20;
    private static final long PAUSE_MS_LAST = 1_000;

    /// The maximum number of in-flight requests per broker. At the limit, partitions accumulate for
    /// the next request.
    private static final int UNDER_WAY_MAX = 2;

    private final ShareStateApi<Q, R, P, A> api;
    private final ShareStateRoutes routes;
    private final RateLimitedLog unanswered;
    private final Map<Endpoint, Outbox> outboxes = new ConcurrentHashMap<>();

    ShareStateAsker(ShareStateApi<Q, R, P, A> api, ShareStateRoutes routes) {
        this.api = api;
        this.routes = routes;
        unanswered =
                RateLimitedLog.forBursts(
                        log, routes.timers()::schedule, "share state requests timed out");
    }

    /// @param then called once, on any thread, with the results in request order
    void ask(Q request, Consumer<R> then) {
        List<Part<P>> parts = api.parts(request);
        var answers =
                new ResultCollector<Part<A>>(parts.size(), all -> then.accept(api.response(all)));
        var questions = new ArrayList<Question>(parts.size());
        for (int i = 0; i < parts.size(); i++) {
            int index = i;
            questions.add(
                    question(
                            api.key(api.groupId(request), parts.get(i)),
                            parts.get(i),
                            answer -> answers.set(index, answer)));
        }
        send(questions);
    }

    /// @param then called once, on any thread
    Question question(SharePartitionKey key, Part<P> part, Consumer<Part<A>> then) {
        return new Question(key, part, then);
    }

    void send(List<Question> questions) {
        var remote = new LinkedHashSet<Outbox>();
        for (Question question : questions) {
            int partition = routes.local().runtime().partitionFor(question.key.toString());
            Located located =
                    routes.directory().locate(CoordinatorType.SHARE, partition, routes.listener());
            switch (located) {
                case Located.At(var endpoint) when endpoint.nodeId() == routes.brokerId() ->
                        question.askHere();
                case Located.At(var endpoint) -> {
                    Outbox outbox = outboxes.computeIfAbsent(endpoint, Outbox::new);
                    outbox.add(question);
                    remote.add(outbox);
                }
                case Located.NoTopic _ -> {
                    routes.directory().createTopic(CoordinatorType.SHARE);
                    question.failed(ErrorCode.COORDINATOR_NOT_AVAILABLE);
                }
                case Located.NoLeader _ -> question.failed(ErrorCode.COORDINATOR_NOT_AVAILABLE);
            }
        }
        remote.forEach(Outbox::send);
    }

    /// The request for one share partition, until it has a result.
    final class Question {
        private final SharePartitionKey key;
        private final Part<P> part;
        private final Consumer<Part<A>> then;
        private final long sinceNanos = routes.clock().nanoTime();
        private int failures;

        private Question(SharePartitionKey key, Part<P> part, Consumer<Part<A>> then) {
            this.key = key;
            this.part = part;
            this.then = then;
        }

        private void askHere() {
            routes.local()
                    .ask(
                            api,
                            api.request(key.groupId(), List.of(part)),
                            response -> answered(api.answers(response).getFirst()));
        }

        private void answered(Part<A> answer) {
            ErrorCode error = api.error(answer.content());
            switch (error) {
                case COORDINATOR_NOT_AVAILABLE,
                        COORDINATOR_LOAD_IN_PROGRESS,
                        NOT_COORDINATOR,
                        UNKNOWN_TOPIC_OR_PARTITION ->
                        failed(error);
                default -> then.accept(answer);
            }
        }

        /// Schedules a retry, or the failure after the timeout. Neither runs before this method
        /// returns.
        private void failed(ErrorCode error) {
            long tookMs = TimeUnit.NANOSECONDS.toMillis(routes.clock().nanoTime() - sinceNanos);
            if (tookMs < routes.timeoutMs()) {
                long pauseMs =
                        ExponentialBackoff.delayMs(PAUSE_MS_FIRST, failures++, PAUSE_MS_LAST);
                routes.timers().schedule(pauseMs, () -> send(List.of(this)));
                return;
            }
            unanswered.info(() ->
                    LogText.line(
                            ("%s for share partition %s timed out after %d ms of retries to the" + " share coordinator: %s").formatted(api.api(), key, tookMs, error)));
            String message =
                    "The request to the share coordinator timed out after %d ms: %s".formatted(tookMs, error.message());
            if (!routes.timers().tryExecute(() -> then.accept(api.refusal(key, error, message)))) {
                log.debug("Dropped the response to {} because the node is shutting down", api.api());
            }
        }
    }

    /// The queue of requests for another broker.
    @OwnedBy("its monitor, which is not held while sending or running callbacks")
    private final class Outbox {
        private final Endpoint broker;
        private final List<Question> gathered = new ArrayList<>();
        private int underWay;

        Outbox(Endpoint broker) {
            this.broker = broker;
        }

        synchronized void add(Question question) {
            gathered.add(question);
        }

        void send() {
            for (List<Question> some = take(); !some.isEmpty(); some = take()) {
                List<Question> sent = some;
                Q request =
                        api.request(
                                sent.getFirst().key.groupId(),
                                sent.stream().map(question -> question.part).toList());
                routes.channels()
                        .channel(
                                Purposes.SHARE_STATE, new PeerAddress(broker.host(), broker.port()))
                        .send(
                                api.api(),
                                _ -> request,
                                routes.timeoutMs(),
                                outcome -> onOutcome(sent, outcome));
            }
        }

        /// Removes and returns the queued partitions of the group that has waited longest. Returns
        /// an empty list if nothing can be sent now.
        private synchronized List<Question> take() {
            if (underWay == UNDER_WAY_MAX || gathered.isEmpty()) {
                return List.of();
            }
            underWay++;
            String groupId = gathered.getFirst().key.groupId();
            var taken = new LinkedHashMap<SharePartitionKey, Question>();
            for (Iterator<Question> each = gathered.iterator(); each.hasNext(); ) {
                Question question = each.next();
                // A response has only one result per partition.
                if (question.key.groupId().equals(groupId)
                        && taken.putIfAbsent(question.key, question) == null) {
                    each.remove();
                }
            }
            return List.copyOf(taken.values());
        }

        private void onOutcome(List<Question> sent, PeerOutcome<R> outcome) {
            synchronized (this) {
                underWay--;
            }
            switch (outcome) {
                case PeerOutcome.Answered<R>(var response, _) -> onResponse(sent, response);
                case PeerOutcome.Unsupported<R> _ -> {
                    String message =
                            "Broker %d has no share coordinator.".formatted(broker.nodeId());
                    sent.forEach(question ->
                            question.then.accept(
                                    api.refusal(
                                            question.key, ErrorCode.UNSUPPORTED_VERSION, message)));
                }
                case PeerOutcome.Failed<R> failed -> {
                    log.debug(
                            "{} request to broker {} failed: {}", api.api(), broker.nodeId(), failed.reason());
                    sent.forEach(question -> question.failed(ErrorCode.NETWORK_EXCEPTION));
                }
            }
            send();
        }

        private void onResponse(List<Question> sent, R response) {
            var answers = new HashMap<SharePartitionKey, Part<A>>();
            String groupId = sent.getFirst().key.groupId();
            for (Part<A> answer : api.answers(response)) {
                var key =
                        new SharePartitionKey(
                                groupId, answer.topicId(), api.index(answer.content()));
                answers.put(key, answer);
            }
            for (Question question : sent) {
                Part<A> answer = answers.get(question.key);
                if (answer == null) {
                    question.failed(ErrorCode.UNKNOWN_SERVER_ERROR);
                } else {
                    question.answered(answer);
                }
            }
        }
    }
}
