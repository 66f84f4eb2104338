package dev.odradek.benchmarks.work;

import dev.odradek.benchmarks.load.BlockingClient;
import dev.odradek.compat.harness.Member;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.CreateTopicsRequest;
import dev.odradek.wire.message.CreateTopicsRequest.CreatableTopic;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// The first response that shows that one of several controllers is active.
///
/// @param controller the active controller
/// @param nanoTime the [System#nanoTime] of the response
record ActiveControllerProbe(Member controller, long nanoTime) {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Duration POLL = Duration.ofMillis(2);

    /// Repeatedly sends CreateTopics to all controllers until one of them processes it.
    ///
    /// @param partitions the number of partitions, with one replica each; 0 sends an invalid
    ///   request, whose rejection identifies the active controller even without brokers
    /// @throws MeasurementRejectedException if no controller is active within two minutes
    static ActiveControllerProbe await(List<Member> controllers, String topic, int partitions)
            throws MeasurementRejectedException {
        var first = new CompletableFuture<ActiveControllerProbe>();
        for (Member controller : controllers) {
            Thread.ofPlatform()
                    .daemon()
                    .name("ask-" + controller.id())
                    .start(() -> probe(controller, topic, partitions, first));
        }
        try {
            return first.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new MeasurementRejectedException("interrupted");
        } catch (ExecutionException | TimeoutException e) {
            throw new MeasurementRejectedException("no controller became active: " + e);
        } finally {
            first.cancel(false);
        }
    }

    private static void probe(
            Member controller,
            String topic,
            int partitions,
            CompletableFuture<ActiveControllerProbe> first) {
        while (!first.isDone()) {
            try (var client = new BlockingClient(controller.controllerPort())) {
                while (!first.isDone()) {
                    if (isFromActiveController(create(client, topic, partitions), partitions)) {
                        first.complete(new ActiveControllerProbe(controller, System.nanoTime()));
                    }
                    MeasuredBroker.pause(POLL);
                }
            } catch (IOException e) {
                // The controller has just stopped, or has not started yet.
                MeasuredBroker.pause(POLL);
            }
        }
    }

    private static boolean isFromActiveController(ErrorCode error, int partitions) {
        return switch (error) {
            // The topic already exists if an earlier response was lost.
            case NONE, TOPIC_ALREADY_EXISTS -> true;
            case INVALID_PARTITIONS -> partitions == 0;
            default -> false;
        };
    }

    private static ErrorCode create(BlockingClient client, String topic, int partitions)
            throws IOException {
        var request =
                new CreateTopicsRequest()
                        .topics(
                                List.of(
                                        new CreatableTopic()
                                                .name(topic)
                                                .numPartitions(partitions)
                                                .replicationFactor((short) 1)));
        return ErrorCode.of(
                client.call(Apis.CREATE_TOPICS, request).topics().getFirst().errorCode());
    }
}
