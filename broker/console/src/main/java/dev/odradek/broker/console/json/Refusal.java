package dev.odradek.broker.console.json;

import dev.odradek.wire.ErrorCode;
import org.jspecify.annotations.Nullable;

/// Why a request of the console is not answered as it was asked: what the visitor gets instead.
public final class Refusal extends RuntimeException {
    private static final long serialVersionUID = 1;

    static final int BAD_REQUEST = 400;
    public static final int NOT_LOGGED_IN = 401;
    public static final int FORBIDDEN = 403;
    static final int NOT_FOUND = 404;
    static final int CONFLICT = 409;
    public static final int TOO_MANY = 429;
    static final int FAILED = 500;
    public static final int UNAVAILABLE = 503;

    private final int status;
    private final String error;

    private Refusal(int status, String error, String message) {
        super(message, null, false, false);
        this.status = status;
        this.error = error;
    }

    /// The request itself is wrong.
    ///
    /// @param message says what to send instead
    public static Refusal bad(String message) {
        return new Refusal(BAD_REQUEST, "BAD_REQUEST", message);
    }

    /// @param message null for that of the code
    public static Refusal of(ErrorCode error, @Nullable String message) {
        return new Refusal(
                status(error),
                error.name(),
                message == null || message.isEmpty() ? error.message() : message);
    }

    /// The visitor's browser was led here by somebody else.
    public static Refusal forbidden(String message) {
        return new Refusal(FORBIDDEN, "BAD_REQUEST", message);
    }

    /// As [#of], with a status of its own.
    public static Refusal with(int status, ErrorCode error, String message) {
        return new Refusal(status, error.name(), message);
    }

    /// Does nothing where there is no error.
    ///
    /// @param code of Kafka
    /// @param message as in [#of]
    public static void check(short code, @Nullable String message) {
        ErrorCode error = ErrorCode.of(code);
        if (error != ErrorCode.NONE) {
            throw of(error, message);
        }
    }

    /// A topic that does not exist, or that the visitor may not know of.
    public static Refusal noTopic(String name) {
        return of(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "There is no topic " + name + " for you");
    }

    /// As [#noTopic].
    public static Refusal noGroup(String id) {
        return of(ErrorCode.GROUP_ID_NOT_FOUND, "There is no group " + id + " for you");
    }

    private static int status(ErrorCode error) {
        return switch (error) {
            case TOPIC_AUTHORIZATION_FAILED,
                    GROUP_AUTHORIZATION_FAILED,
                    CLUSTER_AUTHORIZATION_FAILED,
                    POLICY_VIOLATION ->
                    FORBIDDEN;
            case UNKNOWN_TOPIC_OR_PARTITION,
                    UNKNOWN_TOPIC_ID,
                    GROUP_ID_NOT_FOUND,
                    NO_REASSIGNMENT_IN_PROGRESS,
                    RESOURCE_NOT_FOUND ->
                    NOT_FOUND;
            case TOPIC_ALREADY_EXISTS,
                    NON_EMPTY_GROUP,
                    UNKNOWN_MEMBER_ID,
                    REBALANCE_IN_PROGRESS,
                    REASSIGNMENT_IN_PROGRESS,
                    GROUP_SUBSCRIBED_TO_TOPIC ->
                    CONFLICT;
            case THROTTLING_QUOTA_EXCEEDED -> TOO_MANY;
            case UNKNOWN_SERVER_ERROR, KAFKA_STORAGE_ERROR, CORRUPT_MESSAGE -> FAILED;
            case BROKER_NOT_AVAILABLE -> UNAVAILABLE;
            default -> error.retriable() ? UNAVAILABLE : BAD_REQUEST;
        };
    }

    public int status() {
        return status;
    }

    /// The name of an error of Kafka, or `BAD_REQUEST`.
    public String error() {
        return error;
    }

    /// For people.
    public String text() {
        return String.valueOf(getMessage());
    }
}
