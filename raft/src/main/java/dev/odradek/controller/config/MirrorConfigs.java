package dev.odradek.controller.config;

import dev.odradek.controller.spi.ApiError;
import dev.odradek.metadata.TopicMirror;
import dev.odradek.metadata.TopicRestore;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.InternalTopics;
import java.util.Map;

/// The rules for the configs of a topic that has a [TopicMirror].
final class MirrorConfigs {
    private MirrorConfigs() {}

    static ApiError checkNew(String topic, Map<String, String> configs) {
        TopicMirror mirror = TopicMirror.parse(configs.get(TopicMirror.CONFIG));
        if (mirror == null
                || mirror.stage() != TopicMirror.Stage.COPYING
                || !isReadOnly(configs)
                || configs.containsKey(TopicRestore.CONFIG)) {
            return invalid("Only odradek-mirror.sh may set " + TopicMirror.CONFIG + ".");
        }
        return InternalTopics.isInternal(topic) || topic.equals(InternalTopics.REMOTE_LOG_METADATA)
                ? invalid("The internal topic " + topic + " cannot be a mirror.")
                : ApiError.NONE;
    }

    static ApiError checkChange(
            String topic, Map<String, String> before, Map<String, String> after) {
        TopicMirror current = TopicMirror.parse(before.get(TopicMirror.CONFIG));
        String value = after.get(TopicMirror.CONFIG);
        if (current == null) {
            // This also fails a change by a copier that has not noticed the stop.
            return value == null
                    ? ApiError.NONE
                    : invalid(
                            "Topic %s is not a mirror. %s can be set only when a topic is created."
                                    .formatted(topic, TopicMirror.CONFIG));
        }
        if (value == null && current.stage() == TopicMirror.Stage.CLOSING) {
            return ApiError.NONE;
        }
        if (value == null || !isReadOnly(after)) {
            return new ApiError(ErrorCode.POLICY_VIOLATION, current.readOnlyMessage(topic));
        }
        TopicMirror next = TopicMirror.parse(value);
        return next != null && current.mayBecome(next)
                ? ApiError.NONE
                : invalid(
                        "The mirror %s is %s. It cannot return to an earlier stage or change its source."
                                .formatted(topic, current.stage()));
    }

    private static boolean isReadOnly(Map<String, String> configs) {
        return "0".equals(configs.get(TopicMirror.SIZE_LIMIT));
    }

    private static ApiError invalid(String message) {
        return new ApiError(ErrorCode.INVALID_CONFIG, message);
    }
}
