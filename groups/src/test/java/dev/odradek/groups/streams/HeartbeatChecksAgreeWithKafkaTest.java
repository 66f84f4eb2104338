package dev.odradek.groups.streams;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.groups.consumer.KafkaShard;
import dev.odradek.wire.message.StreamsGroupHeartbeatRequest;
import dev.odradek.wire.message.StreamsGroupHeartbeatRequest.Subtopology;
import dev.odradek.wire.message.StreamsGroupHeartbeatRequest.TaskIds;
import dev.odradek.wire.message.StreamsGroupHeartbeatRequest.TaskOffset;
import dev.odradek.wire.message.StreamsGroupHeartbeatRequest.TopicInfo;
import dev.odradek.wire.message.StreamsGroupHeartbeatRequest.Topology;
import dev.odradek.wire.message.StreamsGroupHeartbeatResponse;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Random;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.coordinator.group.GroupCoordinatorService;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Compares request validation with Kafka's, using requests that have a few random errors. Covers
/// the checks that run before the group is looked up. `-Dseed=<n>` selects other requests.
class HeartbeatChecksAgreeWithKafkaTest {
    private static final int REQUESTS = 20_000;
    private static final String KAFKA_METHOD_PREFIX = "throwIfStreamsGroupHeartbeatRequestIs";

    private final long seed = Long.getLong("seed", 1);
    private final Random random = new Random(seed);

    @Test
    void validationErrorsMatchKafka() throws ReflectiveOperationException {
        for (int i = 0; i < REQUESTS; i++) {
            StreamsGroupHeartbeatRequest request = request();
            ApiError expected = validateWithKafka(request);

            StreamsGroupHeartbeatResponse rejection = StreamsGroupHeartbeat.checkRequest(request);

            assertThat(rejection == null ? 0 : rejection.errorCode())
                    .as("seed %d, request %d: %s", seed, i, request)
                    .isEqualTo(expected.error().code());
            assertThat(rejection == null ? null : rejection.errorMessage())
                    .as("seed %d, request %d: %s", seed, i, request)
                    .isEqualTo(expected.message());
        }
    }

    /// Runs Kafka's checks in the order in which its coordinator calls them.
    private static ApiError validateWithKafka(StreamsGroupHeartbeatRequest request)
            throws ReflectiveOperationException {
        var theirs =
                KafkaShard.toKafka(
                        request, 0, r -> new StreamsGroupHeartbeatRequestData(r, (short) 0));
        try {
            for (String check : List.of("UsingUnsupportedFeatures", "Invalid")) {
                Method method =
                        GroupCoordinatorService.class.getDeclaredMethod(
                                KAFKA_METHOD_PREFIX + check,
                                StreamsGroupHeartbeatRequestData.class);
                method.setAccessible(true);
                method.invoke(null, theirs);
            }
            return ApiError.NONE;
        } catch (InvocationTargetException e) {
            return ApiError.fromThrowable(e.getCause());
        }
    }

    private StreamsGroupHeartbeatRequest request() {
        boolean joins = random.nextBoolean();
        var request =
                new StreamsGroupHeartbeatRequest()
                        .groupId(rarely() ? " " : "g")
                        .memberId(rarely() ? "" : "m")
                        .memberEpoch(joins ? 0 : random.nextInt(8) - 4)
                        .rebalanceTimeoutMs(rarely() ? -1 : 1000)
                        .activeTasks(tasks(joins))
                        .standbyTasks(tasks(joins))
                        .warmupTasks(tasks(joins || !rarely()));
        if (joins != rarely()) {
            request.topology(topology());
        }
        if (random.nextInt(3) == 0) {
            request.instanceId(rarely() ? "" : "i");
        }
        if (rarely()) {
            request.rackId(random.nextBoolean() ? " " : "r");
        }
        if (rarely()) {
            request.taskOffsets(List.of(new TaskOffset()));
        }
        if (rarely()) {
            request.taskEndOffsets(List.of());
        }
        return request;
    }

    private boolean rarely() {
        return random.nextInt(20) == 0;
    }

    private @Nullable List<TaskIds> tasks(boolean none) {
        if (rarely()) {
            return null;
        }
        return none != rarely() ? List.of() : List.of(new TaskIds().subtopologyId("0"));
    }

    private Topology topology() {
        var changelog = new TopicInfo().name("c").partitions(rarely() ? 3 : 0);
        var subtopology =
                new Subtopology()
                        .subtopologyId("0")
                        .sourceTopicRegex(rarely() ? List.of("a.*") : List.of())
                        .stateChangelogTopics(List.of(changelog));
        return new Topology().subtopologies(List.of(subtopology));
    }
}
