package dev.odradek.broker.console.json;

import dev.odradek.base.json.Json;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// What a visitor asks for: the parameters of an address, or a JSON object. Each getter throws a
/// [Refusal] that names the field and what it takes.
public record Input(Map<String, Object> fields) {
    static final Input NONE = new Input(Map.of());

    /// Of each parameter the first value.
    public static Input of(Map<String, List<String>> query) {
        var fields = new HashMap<String, Object>();
        query.forEach((name, values) -> fields.put(name, values.getFirst()));
        return new Input(fields);
    }

    /// @param json an object
    public static Input of(String json) {
        try {
            return new Input(Json.object(json));
        } catch (IllegalArgumentException e) {
            throw Refusal.bad("The body has to be a JSON object: " + e.getMessage());
        }
    }

    public boolean has(String name) {
        return find(name) != null;
    }

    private @Nullable Object find(String name) {
        Object value = fields.get(name);
        return value == null || value.equals(Json.NULL) ? null : value;
    }

    private Object get(String name) {
        Object value = find(name);
        if (value == null) {
            throw Refusal.bad(name + " is missing");
        }
        return value;
    }

    /// Not empty.
    public String text(String name) {
        String text = textOrNull(name);
        if (text == null || text.isEmpty()) {
            throw Refusal.bad(name + " is missing");
        }
        return text;
    }

    public @Nullable String textOrNull(String name) {
        Object value = find(name);
        if (value == null || value instanceof String) {
            return (String) value;
        }
        throw Refusal.bad(name + " has to be a text");
    }

    public boolean flag(String name) {
        Object value = find(name);
        if (value == null) {
            return false;
        }
        return switch (value.toString()) {
            case "true" -> true;
            case "false" -> false;
            default -> throw Refusal.bad(name + " has to be true or false");
        };
    }

    public long number(String name, long min, long max) {
        Object value = get(name);
        try {
            long number = value instanceof Long whole ? whole : Long.parseLong(value.toString());
            if (number >= min && number <= max) {
                return number;
            }
        } catch (NumberFormatException _) {
            // Said below.
        }
        throw Refusal.bad(
                name
                        + " has to be a whole number from "
                        + min
                        + (max < Long.MAX_VALUE ? " to " + max : " on"));
    }

    public long number(String name, long min, long max, long otherwise) {
        return has(name) ? number(name, min, max) : otherwise;
    }

    public int count(String name, int min, int max, int otherwise) {
        return (int) number(name, min, max, otherwise);
    }

    public double decimal(String name) {
        if (get(name) instanceof Number number) {
            return number.doubleValue();
        }
        throw Refusal.bad(name + " has to be a number");
    }

    /// An object; empty when it is left out.
    @SuppressWarnings("unchecked") // Json makes no other maps
    public Input object(String name) {
        Object value = find(name);
        if (value == null) {
            return NONE;
        }
        if (value instanceof Map<?, ?> map) {
            return new Input((Map<String, Object>) map);
        }
        throw Refusal.bad(name + " has to be an object");
    }

    /// The elements of a list; none when it is left out.
    private List<?> list(String name) {
        Object value = find(name);
        if (value == null) {
            return List.of();
        }
        if (value instanceof List<?> list) {
            return list;
        }
        throw Refusal.bad(name + " has to be a list");
    }

    @SuppressWarnings("unchecked") // as above
    public List<Input> objects(String name) {
        var objects = new ArrayList<Input>();
        for (Object each : list(name)) {
            if (!(each instanceof Map<?, ?> map)) {
                throw Refusal.bad(name + " has to be a list of objects");
            }
            objects.add(new Input((Map<String, Object>) map));
        }
        return objects;
    }

    public List<String> texts(String name) {
        var texts = new ArrayList<String>();
        for (Object each : list(name)) {
            if (!(each instanceof String text)) {
                throw Refusal.bad(name + " has to be a list of texts");
            }
            texts.add(text);
        }
        return texts;
    }

    /// Whole numbers from 0 on.
    public List<Integer> numbers(String name) {
        var numbers = new ArrayList<Integer>();
        for (Object each : list(name)) {
            if (!(each instanceof Long number) || number < 0 || number > Integer.MAX_VALUE) {
                throw Refusal.bad(name + " has to be a list of whole numbers from 0 on");
            }
            numbers.add(number.intValue());
        }
        return numbers;
    }

    /// An object whose values are texts or numbers; null stays null.
    public Map<String, @Nullable String> settings(String name) {
        var settings = new HashMap<String, @Nullable String>();
        object(name)
                .fields()
                .forEach((key, value) ->
                        settings.put(key, value.equals(Json.NULL) ? null : value.toString()));
        return settings;
    }
}
