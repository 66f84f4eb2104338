package dev.odradek.broker.schema;

import dev.odradek.broker.format.Steps;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.avro.Schema;
import org.apache.avro.Schema.Type;
import org.jspecify.annotations.Nullable;

/// Checks that a reader's schema resolves a writer's. Source: "Schema Resolution" in the Avro 1.12
/// specification.
///
/// Avro's `SchemaCompatibility` reports a problem once for each path to it, so a schema of two
/// kilobytes can make it exhaust the heap. This class visits each pair of types once.
final class AvroCompatibility {
    private static final int PROBLEMS_MAX = 10;
    private static final int PAIR_BYTES = 120;
    private static final Map<Type, Set<Type>> PROMOTIONS =
            Map.of(
                    Type.INT, Set.of(Type.LONG, Type.FLOAT, Type.DOUBLE),
                    Type.LONG, Set.of(Type.FLOAT, Type.DOUBLE),
                    Type.FLOAT, Set.of(Type.DOUBLE),
                    Type.STRING, Set.of(Type.BYTES),
                    Type.BYTES, Set.of(Type.STRING));

    private record Pair(Schema reader, Schema writer, String location) {}

    private final Steps steps;
    private final Map<Schema, Set<Schema>> seen = new IdentityHashMap<>();

    /// Avro builds the set for each call.
    private final Map<Schema, Set<String>> aliases = new IdentityHashMap<>();

    private final ArrayDeque<Pair> pending = new ArrayDeque<>();
    private final List<String> problems = new ArrayList<>();

    private AvroCompatibility(Steps steps) {
        this.steps = steps;
    }

    static List<String> check(Schema reader, Schema writer, Steps steps) {
        var check = new AvroCompatibility(steps);
        check.add(reader, writer, "the top-level type");
        while (!check.pending.isEmpty() && check.problems.size() < PROBLEMS_MAX) {
            check.compare(check.pending.remove());
        }
        return check.problems;
    }

    private void add(Schema reader, Schema writer, String location) {
        steps.take();
        if (seen.computeIfAbsent(reader, _ -> Collections.newSetFromMap(new IdentityHashMap<>(1)))
                .add(writer)) {
            steps.keep(PAIR_BYTES + 2L * location.length());
            pending.add(new Pair(reader, writer, location));
        }
    }

    private void compare(Pair pair) {
        Schema writer = pair.writer();
        String location = pair.location();
        if (writer.isUnion()) {
            writer.getTypes().forEach(branch -> add(pair.reader(), branch, location));
            return;
        }
        Schema reader = select(pair.reader(), writer);
        if (reader == null) {
            problems.add(
                    "%s is written as %s, which cannot be read as %s"
                            .formatted(location, describe(writer), describe(pair.reader())));
            return;
        }
        switch (writer.getType()) {
            case RECORD -> reader.getFields().forEach(field -> compare(reader, field, writer));
            case ARRAY -> add(reader.getElementType(), writer.getElementType(), location);
            case MAP -> add(reader.getValueType(), writer.getValueType(), location);
            case ENUM -> {
                steps.take(writer.getEnumSymbols().size());
                writer.getEnumSymbols().forEach(steps::takeForText);
                writer.getEnumSymbols().stream()
                        .filter(symbol ->
                                reader.getEnumDefault() == null && !reader.hasEnumSymbol(symbol))
                        .findFirst()
                        .ifPresent(symbol ->
                                problems.add(
                                        "%s may be %s, which the reader's enum %s lacks, and it has no default"
                                                .formatted(
                                                        location, symbol, reader.getFullName())));
            }
            case FIXED -> {
                if (reader.getFixedSize() != writer.getFixedSize()) {
                    problems.add(
                            "%s is written with %d bytes, but read with %d"
                                    .formatted(
                                            location,
                                            writer.getFixedSize(),
                                            reader.getFixedSize()));
                }
            }
            default -> {}
        }
    }

    /// Returns the reader's type or branch for a value, preferring one of the same full name.
    private @Nullable Schema select(Schema reader, Schema writer) {
        List<Schema> branches = reader.isUnion() ? reader.getTypes() : List.of(reader);
        Integer exact = reader.isUnion() ? reader.getIndexNamed(writer.getFullName()) : null;
        if (exact != null && branches.get(exact).getType() == writer.getType()) {
            return branches.get(exact);
        }
        steps.take(branches.size());
        return branches.stream().filter(each -> matches(each, writer)).findFirst().orElse(null);
    }

    private boolean matches(Schema reader, Schema writer) {
        if (reader.getType() != writer.getType()) {
            return PROMOTIONS.getOrDefault(writer.getType(), Set.of()).contains(reader.getType());
        }
        return reader.getName().equals(writer.getName())
                || aliases.computeIfAbsent(reader, Schema::getAliases)
                        .contains(writer.getFullName());
    }

    private void compare(Schema reader, Schema.Field field, Schema writer) {
        steps.take(1L + field.aliases().size());
        field.aliases().forEach(steps::takeForText);
        String location = "field '" + field.name() + "' of " + reader.getFullName();
        List<Schema.Field> written =
                Stream.concat(Stream.of(field.name()), field.aliases().stream())
                        .distinct()
                        .map(writer::getField)
                        .filter(Objects::nonNull)
                        .toList();
        if (written.size() == 1) {
            add(field.schema(), written.getFirst().schema(), location);
        } else if (!written.isEmpty()) {
            problems.add(location + " matches several written fields through its aliases");
        } else if (!field.hasDefaultValue()) {
            problems.add(location + " is not written, and the reader has no default for it");
        }
    }

    private static String describe(Schema schema) {
        return schema.isUnion()
                ? schema.getTypes().stream()
                        .limit(PROBLEMS_MAX)
                        .map(Schema::getFullName)
                        .toList()
                        .toString()
                : schema.getFullName();
    }
}
