package dev.odradek.broker.audit;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.TopicImage;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.json.JsonObject;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The changes that one request asks for, and their outcomes.
///
/// The changes are listed before the request is handled, because authorization removes the denied
/// ones from it. They are matched with the results by key, because responses have another order.
@OwnedBy("the thread that handles the request, and then the one that has its response")
final class ChangeSet {
    /// Identifies a change in the request and in the response. Comparable, so that a hash table
    /// stays fast if a client chooses colliding names.
    ///
    /// @param number a partition, a resource type or a position; 0 if the name suffices
    record Key(String name, long number) implements Comparable<Key> {
        /// The key of a request that is one change.
        static final Key ONLY = new Key("", 0);

        static Key of(String name) {
            return new Key(name, 0);
        }

        @Override
        public int compareTo(Key other) {
            int byNumber = Long.compare(number, other.number);
            return byNumber != 0 ? byNumber : name.compareTo(other.name);
        }
    }

    /// @param fields called only if the change is logged; must not return secrets
    record Change(Key key, Supplier<JsonObject> fields) {}

    private final String action;
    private final RequestContext context;
    private final Supplier<ClusterImage> image;
    private final List<Change> changes = new ArrayList<>();
    private final Map<Key, ErrorCode> results = new HashMap<>();
    private final Map<Key, JsonObject> resultFields = new HashMap<>();
    private ErrorCode otherwise = ErrorCode.UNKNOWN_SERVER_ERROR;
    private @Nullable Routine routine;

    /// Marks a request that applications also send continuously. Its keys are partitions.
    ///
    /// @param group the group whose offsets are committed, or null if records are deleted
    record Routine(@Nullable String group) {}

    /// @param action the start of each line
    ChangeSet(String action, RequestContext context, Supplier<ClusterImage> image) {
        this.action = action;
        this.context = context;
        this.image = image;
    }

    static JsonObject fields(String name, @Nullable Object value) {
        return new JsonObject().with(name, value);
    }

    String action() {
        return action;
    }

    RequestContext context() {
        return context;
    }

    /// Returns the name of a topic, or its ID if the topic is unknown.
    String topicName(Uuid id) {
        return image.get().topics().topic(id) instanceof TopicImage topic
                ? topic.name()
                : id.toString();
    }

    void add(Key key, Supplier<JsonObject> fields) {
        changes.add(new Change(key, fields));
    }

    void markAs(Routine kind) {
        routine = kind;
    }

    @Nullable Routine routine() {
        return routine;
    }

    int size() {
        return changes.size();
    }

    List<Change> changes() {
        return changes;
    }

    /// Sets the outcome of the changes with a key. If a request repeats a key, a failure must not
    /// hide the change that took effect.
    void result(Key key, short errorCode) {
        results.merge(
                key,
                ErrorCode.of(errorCode),
                (first, second) -> mayHaveTakenEffect(first) ? first : second);
    }

    /// Adds fields that only the response has to the changes with a key.
    void resultFields(Key key, JsonObject fields) {
        resultFields.put(key, fields);
    }

    /// Sets the outcome of the changes that have no result of their own.
    void otherwise(short errorCode) {
        otherwise = ErrorCode.of(errorCode);
    }

    /// Whether a change with this outcome has, or may have, taken effect.
    static boolean mayHaveTakenEffect(ErrorCode outcome) {
        return outcome == ErrorCode.NONE
                || outcome == ErrorCode.REQUEST_TIMED_OUT
                || outcome == ErrorCode.UNKNOWN_SERVER_ERROR;
    }

    /// Groups the changes by outcome, in request order.
    Map<ErrorCode, List<Change>> byOutcome() {
        var groups = new LinkedHashMap<ErrorCode, List<Change>>();
        for (Change change : changes) {
            ErrorCode outcome = results.getOrDefault(change.key(), otherwise);
            groups.computeIfAbsent(outcome, _ -> new ArrayList<>()).add(change);
        }
        return groups;
    }

    JsonObject describe(Change change) {
        JsonObject fields = change.fields().get();
        if (resultFields.get(change.key()) instanceof JsonObject more) {
            fields.putAll(more);
        }
        return fields;
    }
}
