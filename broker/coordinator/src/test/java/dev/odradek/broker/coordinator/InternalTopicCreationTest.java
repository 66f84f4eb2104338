package dev.odradek.broker.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.TestConnection;
import dev.odradek.metadata.PrivilegedConfigs;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.CreateTopicsRequest;
import dev.odradek.wire.message.CreateTopicsRequest.CreatableTopic;
import dev.odradek.wire.message.CreateTopicsRequest.CreatableTopicConfig;
import dev.odradek.wire.message.CreateTopicsResponse;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class InternalTopicCreationTest {
    private static final int HEARTBEAT_MS = 5_000;

    private final SimClock clock = new SimClock();
    private final SimTasks tasks = new SimTasks(clock, new Random(1));
    private final TestConnection connection = new TestConnection(tasks, ListenerRole.BROKER);
    private final Set<String> denied = new HashSet<>();
    private boolean isBroken;
    private final List<CreateTopicsRequest> requests = new ArrayList<>();
    private final List<Consumer<CreateTopicsResponse>> callbacks = new ArrayList<>();
    private final InternalTopicCreation creation =
            new InternalTopicCreation(
                    tasks.pool("rights", 1),
                    clock,
                    (_, topics) -> {
                        var allowed = new HashSet<>(topics);
                        allowed.removeAll(denied);
                        return allowed;
                    },
                    (cause, request, callback) -> {
                        assertThat(cause).as("the member, for the audit log").isNotNull();
                        if (isBroken) {
                            throw new IllegalStateException("a bug");
                        }
                        requests.add(request);
                        callbacks.add(callback);
                    },
                    1_000);

    /// Simulates a heartbeat that needs the topics, and returns the status detail for the member.
    private String heartbeat(String... names) {
        return heartbeat(
                List.of(names).stream().map(name -> new CreatableTopic().name(name)).toList());
    }

    private String heartbeat(List<CreatableTopic> topics) {
        var details = new ArrayList<String>();
        creation.create(
                new RequestClient(new RequestContext((short) 0, 1, "c", 0, connection.state())),
                topics,
                HEARTBEAT_MS,
                details::add);
        tasks.runDue();
        assertThat(details).hasSize(1);
        return details.getFirst();
    }

    private void respond(ErrorCode error, String message) {
        var result =
                new CreateTopicsResponse.CreatableTopicResult()
                        .name("a")
                        .errorCode(error.code())
                        .errorMessage(message);
        callbacks.getLast().accept(new CreateTopicsResponse().topics(List.of(result)));
    }

    @Test
    void requestsTopicsOnceUntilControllerResponds() {
        assertThat(heartbeat("a", "b")).isEmpty();
        assertThat(heartbeat("a", "b")).isEmpty();
        assertThat(requests).hasSize(1);
        assertThat(requests.getFirst().topics()).hasSize(2);

        respond(ErrorCode.NONE, "");
        assertThat(heartbeat("a")).isEmpty();
        assertThat(requests).hasSize(2);
    }

    @Test
    void reportsCreationFailureToMembersUntilRetry() {
        heartbeat("a");
        respond(ErrorCode.INVALID_REPLICATION_FACTOR, "3 replicas, 1 broker");

        assertThat(heartbeat("a", "b")).isEqualTo("Creation failed: a (3 replicas, 1 broker).");
        assertThat(requests.getLast().topics())
                .extracting(CreatableTopic::name)
                .containsExactly("b");

        tasks.runForMs(2 * HEARTBEAT_MS);
        assertThat(heartbeat("a")).isEmpty();
        assertThat(requests.getLast().topics())
                .extracting(CreatableTopic::name)
                .containsExactly("a");
    }

    /// The model is Kafka's rule: a heartbeat requests the topic, unless a request is in flight or
    /// the last one failed less than two intervals ago. In that case it reports the failure.
    @Test
    void requestsAndReportsAsKafkasRuleSays() {
        var random = new Random(1);
        boolean isInFlight = false;
        long retryAtMs = clock.monotonicMs();
        String failure = "";
        for (int step = 0; step < 200; step++) {
            tasks.runForMs(random.nextInt(3) * (HEARTBEAT_MS / 2L));
            if (isInFlight && random.nextBoolean()) {
                isInFlight = false;
                boolean fails = random.nextBoolean();
                failure = "failure " + step;
                retryAtMs = clock.monotonicMs() + (fails ? 2 * HEARTBEAT_MS : 0);
                respond(fails ? ErrorCode.POLICY_VIOLATION : ErrorCode.NONE, failure);
            }
            boolean backsOff = clock.monotonicMs() < retryAtMs;
            boolean sends = !backsOff && !isInFlight;
            requests.clear();

            assertThat(heartbeat("a"))
                    .as("step %d", step)
                    .isEqualTo(backsOff ? "Creation failed: a (" + failure + ")." : "");
            assertThat(requests).as("step %d", step).hasSize(sends ? 1 : 0);
            isInFlight |= sends;
        }
    }

    @Test
    void retriesAfterControllerCallThrows() {
        isBroken = true;
        assertThat(heartbeat("a")).isEmpty();
        isBroken = false;

        assertThat(heartbeat("a")).isEmpty();
        assertThat(requests).hasSize(1);
    }

    @Test
    void createsNothingUnlessAllTopicsAreAuthorized() {
        denied.add("b");

        assertThat(heartbeat("a", "b")).isEqualTo("Unauthorized to CREATE on topics b.");
        assertThat(requests).isEmpty();
    }

    @Test
    void createsNoMirrorAndStartsNoRestore() {
        for (String name : PrivilegedConfigs.NAMES) {
            var config = new CreatableTopicConfig().name(name).value("state");
            var topic = new CreatableTopic().name("a").configs(List.of(config));

            assertThat(heartbeat(List.of(topic))).startsWith("Creation failed: a").contains(name);
        }
        assertThat(requests).isEmpty();
    }
}
