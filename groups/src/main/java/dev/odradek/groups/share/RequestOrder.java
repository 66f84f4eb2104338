package dev.odradek.groups.share;

import static java.util.Objects.requireNonNull;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.wire.ApiKey;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;

/// Keeps a group's requests to initialize share state and its requests to delete share state from
/// overtaking each other. They could otherwise be reordered, because each request is retried on its
/// own schedule and a deletion carries no epoch by which the share coordinator could order them.
/// Requests of the same API run concurrently.
@OwnedBy("coordinator queue")
final class RequestOrder {
    private final Map<String, Lane> lanes = new HashMap<>();

    private record Request(ApiKey api, Runnable send) {}

    private static final class Lane {
        private final Queue<Request> waiting = new ArrayDeque<>();
        private ApiKey api;
        private int inFlight;

        Lane(ApiKey api) {
            this.api = api;
        }

        void sendReady() {
            while (!waiting.isEmpty() && (inFlight == 0 || waiting.element().api() == api)) {
                Request next = waiting.remove();
                api = next.api();
                inFlight++;
                next.send().run();
            }
        }
    }

    /// Runs `send` once the group's earlier requests of other APIs are complete.
    void submit(String groupId, ApiKey api, Runnable send) {
        Lane lane = lanes.computeIfAbsent(groupId, _ -> new Lane(api));
        lane.waiting.add(new Request(api, send));
        lane.sendReady();
    }

    /// Records that a submitted request has completed.
    void onComplete(String groupId) {
        Lane lane = requireNonNull(lanes.get(groupId));
        lane.inFlight--;
        lane.sendReady();
        if (lane.inFlight == 0) {
            lanes.remove(groupId);
        }
    }

    boolean isIdle(String groupId) {
        return !lanes.containsKey(groupId);
    }
}
