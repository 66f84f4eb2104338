package dev.odradek.broker.mirror.cli;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Collects problems, so that one that affects thousands of topics or groups takes one line.
final class Problems {
    private static final int NAMES_PER_LINE = 10;

    /// The text of a problem before and after the name of the topic, partition or group that it
    /// affects.
    private record Message(String before, String after) {}

    private final Map<Message, List<String>> names = new LinkedHashMap<>();

    void add(String message) {
        names.put(new Message(message, ""), new ArrayList<>());
    }

    /// Adds the message `before + name + after`.
    void add(String before, Object name, String after) {
        names.computeIfAbsent(new Message(before, after), _ -> new ArrayList<>())
                .add(name.toString());
    }

    boolean isEmpty() {
        return names.isEmpty();
    }

    void print(String type, Output output) {
        names.forEach((message, all) ->
                output.print(type, line(message, all), json -> json.field("names", all)));
    }

    private static String line(Message message, List<String> all) {
        String line = message.before + (all.isEmpty() ? "" : all.getFirst()) + message.after;
        int listed = Math.min(all.size(), NAMES_PER_LINE);
        if (listed > 1) {
            line += ". The same applies to " + String.join(", ", all.subList(1, listed));
        }
        return listed == all.size()
                ? line
                : "%s and %s more, which --json lists".formatted(line, all.size() - listed);
    }
}
