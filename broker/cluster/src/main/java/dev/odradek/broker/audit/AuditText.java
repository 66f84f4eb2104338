package dev.odradek.broker.audit;

import dev.odradek.base.text.LogText;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.json.JsonObject;
import dev.odradek.wire.json.JsonText;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Formats changes with the same outcome as lines of printable ASCII, each with a JSON array. Every
/// value is truncated on its own, so that a long one cannot push the others out of the line.
final class AuditText {
    /// Below the 8 KiB at which rsyslog truncates by default.
    private static final int ARRAY_CHARS_MAX = 4_000;

    /// Only a topic with very many or very long configs is longer.
    private static final int CHANGE_CHARS_MAX = 16_000;

    private static final int STRING_CHARS_MAX = 512;
    private static final int ELEMENTS_MAX = 100;
    private static final String MORE = "...";

    private final ChangeSet set;
    private final @Nullable ErrorCode outcome;
    private final List<ChangeSet.Change> changes;
    private int position;

    /// @param outcome of all `changes`; null if the request has only started
    AuditText(ChangeSet set, @Nullable ErrorCode outcome, List<ChangeSet.Change> changes) {
        this.set = set;
        this.outcome = outcome;
        this.changes = changes;
    }

    void forEachLine(Consumer<String> out) {
        while (position < changes.size()) {
            out.accept(nextLine());
        }
    }

    /// Returns the first line, and the number of changes that do not fit into it.
    String summary() {
        String line = nextLine();
        int more = changes.size() - position;
        return more == 0 ? line : line + " and " + more + " more";
    }

    private String nextLine() {
        Actor actor = Actor.of(set.context());
        return switch (outcome) {
            case null -> actor.started(set.action(), nextArray());
            case NONE -> actor.succeeded(set.action(), nextArray());
            default -> actor.failed(set.action(), outcome, nextArray());
        };
    }

    /// Returns as many of the remaining changes as fit, and at least one.
    private String nextArray() {
        var array = new StringBuilder("[").append(text(position++));
        for (; position < changes.size(); position++) {
            String change = text(position);
            if (array.length() + change.length() > ARRAY_CHARS_MAX) {
                break;
            }
            array.append(',').append(change);
        }
        return array.append(']').toString();
    }

    private String text(int index) {
        String json = JsonText.of(truncated(set.describe(changes.get(index))));
        return LogText.line(json, CHANGE_CHARS_MAX);
    }

    private static @Nullable Object truncated(@Nullable Object value) {
        return switch (value) {
            case String text -> truncatedText(text);
            case List<?> list -> truncatedList(list);
            case Map<?, ?> map -> truncatedMap(map);
            // JSON has no such numbers.
            case Double number when !Double.isFinite(number) -> number.toString();
            case null, default -> value;
        };
    }

    private static String truncatedText(String text) {
        return text.length() > STRING_CHARS_MAX ? text.substring(0, STRING_CHARS_MAX) + MORE : text;
    }

    private static List<@Nullable Object> truncatedList(List<?> list) {
        var shown = new ArrayList<@Nullable Object>();
        list.stream().limit(ELEMENTS_MAX).forEach(element -> shown.add(truncated(element)));
        if (list.size() > ELEMENTS_MAX) {
            shown.add(MORE);
        }
        return shown;
    }

    private static JsonObject truncatedMap(Map<?, ?> map) {
        var shown = new JsonObject();
        map.entrySet().stream()
                .limit(ELEMENTS_MAX)
                .forEach(field ->
                        shown.put(
                                truncatedText(field.getKey().toString()),
                                truncated(field.getValue())));
        return map.size() > ELEMENTS_MAX ? shown.with(MORE, MORE) : shown;
    }
}
