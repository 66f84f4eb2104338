package dev.odradek.controller.config;

import dev.odradek.controller.decision.ClusterView;
import dev.odradek.controller.spi.ApiError;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.metadata.ProtectedTopics;
import dev.odradek.metadata.TopicMirror;
import dev.odradek.wire.ErrorCode;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Rejects the config changes that could delete records of [ProtectedTopics].
///
/// An inherited value is unknown here, because each broker may have another in its file. So a limit
/// may only be raised where it is set, or be lifted.
final class RetentionGuard {
    private static final String REMOTE_STORAGE = "remote.storage.enable";
    private static final String INHERITED =
            " The current %s is inherited, and may differ between brokers, so the new value cannot be compared with it.";

    /// The topic configs that limit retention, by the name of their dynamic broker default.
    private static final Map<String, String> LIMITS =
            new TreeMap<>(
                    Map.of(
                            "log.retention.ms", "retention.ms",
                            "log.retention.bytes", "retention.bytes",
                            "log.cleanup.policy", "cleanup.policy"));

    private RetentionGuard() {}

    static ApiError check(
            ClusterView view,
            ConfigResource resource,
            Map<String, String> before,
            Map<String, String> after) {
        ClusterImage image = view.image();
        boolean isTopic = resource.type() == ConfigResource.Type.TOPIC;
        if (!isTopic && resource.type() != ConfigResource.Type.BROKER) {
            return ApiError.NONE;
        }
        ProtectedTopics topics = view.configs().protectedTopics(image.configs());
        // The configs of a mirror follow those of its source.
        Predicate<String> isGuarded =
                topic -> topics.contains(topic) && TopicMirror.of(image, topic) == null;
        if (isTopic && isOn(before) && !isOn(after) && isGuarded.test(resource.name())) {
            return rejection(REMOTE_STORAGE, resource.name(), "");
        }
        for (var limit : LIMITS.entrySet()) {
            String key = isTopic ? limit.getValue() : limit.getKey();
            if (keepsRecords(before.get(key), after.get(key))) {
                continue;
            }
            Stream<String> affected =
                    isTopic
                            ? Stream.of(resource.name())
                            : image.topics().byName().keySet().stream()
                                    .filter(topic ->
                                            !image.configs()
                                                    .ofTopic(topic)
                                                    .containsKey(limit.getValue()));
            Optional<String> guarded = affected.filter(isGuarded).findFirst();
            if (guarded.isPresent()) {
                String hint = before.containsKey(key) ? "" : INHERITED.formatted(key);
                return rejection(key, guarded.get(), hint);
            }
        }
        return ApiError.NONE;
    }

    private static boolean isOn(Map<String, String> configs) {
        return Boolean.parseBoolean(configs.getOrDefault(REMOTE_STORAGE, "").strip());
    }

    private static boolean keepsRecords(@Nullable String before, @Nullable String after) {
        if (Objects.equals(before, after)) {
            return true;
        }
        try {
            long next = Long.parseLong(String.valueOf(after).strip());
            return limit(next)
                    >= (before == null ? Long.MAX_VALUE : limit(Long.parseLong(before.strip())));
        } catch (NumberFormatException _) {
            // A deleted value, a variable or a cleanup policy.
            return false;
        }
    }

    private static long limit(long value) {
        return value < 0 ? Long.MAX_VALUE : value;
    }

    private static ApiError rejection(String key, String topic, String hint) {
        return new ApiError(
                ErrorCode.POLICY_VIOLATION,
                ProtectedTopics.rejection(
                                "make a change of " + key + " that could delete records of", topic)
                        + hint);
    }
}
