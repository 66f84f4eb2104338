package dev.odradek.broker.registry.rules;

import dev.odradek.broker.registry.state.Fields;
import dev.odradek.broker.registry.state.Schema;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The metadata and the rules of a schema or a config. Clients execute the rules.
record Contract(Map<String, Object> metadata, Map<String, Object> rules) {
    static final Contract NONE = new Contract(Map.of(), Map.of());

    private static final String PROPERTIES = "properties";

    /// The property in which Confluent's registry repeats the number of a version.
    private static final String VERSION = "confluent:version";

    /// Clients hold the values of these objects as strings, which therefore enter the GUID.
    private static final Set<String> STRING_MAPS = Set.of(PROPERTIES, "params");

    static Contract of(Schema schema) {
        return new Contract(
                mapValues(schema.metadata(), Contract::withStrings),
                mapValues(schema.ruleSet(), Contract::withStrings));
    }

    /// @param prefix `default` or `override`
    static Contract ofConfig(Fields config, String prefix) {
        return of(
                new Schema(
                        "",
                        "",
                        List.of(),
                        config.object(prefix + "Metadata"),
                        Schema.canonicalRules(config.object(prefix + "RuleSet"))));
    }

    private static Object withStrings(String name, Object value) {
        return switch (value) {
            case Map<?, ?> map when STRING_MAPS.contains(name) ->
                    mapValues(
                            map,
                            (_, each) ->
                                    each instanceof Number || each instanceof Boolean
                                            ? each.toString()
                                            : each);
            case Map<?, ?> map -> mapValues(map, Contract::withStrings);
            case List<?> list -> list.stream().map(each -> withStrings("", each)).toList();
            default -> value;
        };
    }

    private static Map<String, Object> mapValues(
            Map<?, ?> map, BiFunction<String, Object, Object> mapper) {
        var result = new LinkedHashMap<String, Object>();
        map.forEach(
                (key, value) -> result.put(key.toString(), mapper.apply(key.toString(), value)));
        return result;
    }

    /// Returns the number of JSON values.
    long size() {
        return sizeOf(metadata) + sizeOf(rules);
    }

    private static long sizeOf(Object value) {
        return 1
                + switch (value) {
                    case Map<?, ?> map -> map.values().stream().mapToLong(Contract::sizeOf).sum();
                    case List<?> list -> list.stream().mapToLong(Contract::sizeOf).sum();
                    default -> 0;
                };
    }

    Schema applyTo(Schema schema) {
        return new Schema(schema.type(), schema.text(), schema.references(), metadata, rules);
    }

    /// Returns both contracts in one. For a property, the tags of a path, or a rule name that both
    /// have, `stronger` applies. Its rules run last.
    Contract merge(Contract stronger) {
        return new Contract(
                mergeMembers(metadata, stronger.metadata), mergeMembers(rules, stronger.rules));
    }

    private static Map<String, Object> mergeMembers(
            Map<String, Object> weaker, Map<String, Object> stronger) {
        var merged = new TreeMap<>(weaker);
        stronger.forEach((name, value) -> merged.merge(name, value, Contract::mergeValues));
        return merged;
    }

    private static Object mergeValues(Object weaker, Object stronger) {
        if (weaker instanceof Map<?, ?> first && stronger instanceof Map<?, ?> second) {
            var merged = new TreeMap<Object, Object>(first);
            merged.putAll(second);
            return merged;
        }
        if (weaker instanceof List<?> first && stronger instanceof List<?> second) {
            var byName = new LinkedHashMap<Object, Object>();
            Stream.concat(first.stream(), second.stream())
                    .forEach(each ->
                            byName.putLast(
                                    each instanceof Map<?, ?> rule
                                                    && rule.get("name") instanceof String name
                                            ? name
                                            : each,
                                    each));
            return List.copyOf(byName.values());
        }
        return stronger;
    }

    @Nullable Object property(String name) {
        return metadata.get(PROPERTIES) instanceof Map<?, ?> properties
                ? properties.get(name)
                : null;
    }

    /// Whether the client has stated the number of the version. 0 leaves it to the registry.
    boolean statesVersion() {
        return property(VERSION) instanceof Object number && !number.equals("0");
    }

    /// Updates the number of the version, if the contract repeats it.
    Contract atVersion(int number) {
        return property(VERSION) == null ? this : withVersion(number);
    }

    private Contract withVersion(int number) {
        return merge(
                new Contract(
                        Map.of(PROPERTIES, Map.of(VERSION, Integer.toString(number))), Map.of()));
    }

    /// Whether a client that sends this contract means the stored one.
    boolean matches(Contract stored) {
        return equals(stored)
                || (statesVersion()
                        ? isEquivalent(stored)
                        : withVersion(0).isEquivalent(stored.withVersion(0)));
    }

    /// Compares without the order of tags and sensitive names, which are sets.
    boolean isEquivalent(Contract other) {
        return equals(other)
                || withSets(List.of(metadata, rules))
                        .equals(withSets(List.of(other.metadata, other.rules)));
    }

    private static Object withSets(Object value) {
        return switch (value) {
            case Map<?, ?> map -> mapValues(map, (_, each) -> withSets(each));
            case List<?> list when list.stream().allMatch(String.class::isInstance) ->
                    new HashSet<>(list);
            case List<?> list -> list.stream().map(Contract::withSets).toList();
            default -> value;
        };
    }
}
