package dev.odradek.broker.schema.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.core.util.JsonRecyclerPools;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.DecimalNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.odradek.broker.format.DecodingException;
import dev.odradek.broker.format.SchemaFormat;
import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// Parses JSON with exact numbers, within limits that bound the memory and the recursion of all
/// code that works on the result.
public final class JsonTrees {
    /// An Avro record takes three levels of JSON, and a union around it one more.
    private static final int DEPTH_MAX = 4 * SchemaFormat.DEPTH_MAX;

    private static final int TOKENS_MAX = 500_000;

    /// Arithmetic on a number such as 1e999999999 would exhaust the heap.
    private static final int SCALE_MAX = 1_000;

    private static final int PLAIN_ZEROS_MAX = 20;

    private static final ObjectMapper MAPPER =
            JsonMapper.builder(
                            JsonFactory.builder()
                                    .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
                                    .recyclerPool(JsonRecyclerPools.nonRecyclingPool())
                                    .streamReadConstraints(
                                            StreamReadConstraints.builder()
                                                    .maxNestingDepth(DEPTH_MAX)
                                                    .maxTokenCount(TOKENS_MAX)
                                                    .build())
                                    .build())
                    .enable(
                            DeserializationFeature.FAIL_ON_TRAILING_TOKENS,
                            DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
                    .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
                    .build();

    private JsonTrees() {}

    /// @param allowsComments as Avro's parser does
    /// @throws DecodingException if the text is not one JSON value, or exceeds a limit
    public static JsonNode parse(String text, boolean allowsComments) {
        try {
            JsonNode tree =
                    (allowsComments
                                    ? MAPPER.reader().with(JsonParser.Feature.ALLOW_COMMENTS)
                                    : MAPPER.reader())
                            .readTree(text);
            if (tree.isMissingNode()) {
                throw new DecodingException("it is empty");
            }
            forEach(
                    tree,
                    node -> {
                        if (node.isBigDecimal()
                                && Math.abs((long) node.decimalValue().scale()) > SCALE_MAX) {
                            throw new DecodingException(
                                    "it has a number with an exponent above " + SCALE_MAX);
                        }
                    });
            return tree;
        } catch (StreamConstraintsException _) {
            throw new DecodingException(
                    "it is nested too deeply, has more than "
                            + TOKENS_MAX
                            + " tokens, or has a name or a number that is too long");
        } catch (JsonProcessingException | NumberFormatException e) {
            throw new DecodingException(
                    "it is not valid JSON: "
                            + (e instanceof JsonProcessingException json
                                    ? json.getOriginalMessage()
                                    : e.getMessage()));
        }
    }

    /// Visits a value and all values within it.
    public static void forEach(JsonNode tree, Consumer<JsonNode> visitor) {
        visitor.accept(tree);
        tree.forEach(child -> forEach(child, visitor));
    }

    /// Returns a copy in which the members of all objects are sorted by name, and each fraction has
    /// one spelling. Karapace rewrites both.
    public static JsonNode sorted(JsonNode tree) {
        if (tree.isArray()) {
            ArrayNode copy = JsonNodeFactory.instance.arrayNode();
            tree.forEach(each -> copy.add(sorted(each)));
            return copy;
        }
        if (tree.isObject()) {
            ObjectNode copy = JsonNodeFactory.instance.objectNode();
            tree.propertyStream()
                    .sorted(Map.Entry.comparingByKey())
                    .forEach(each -> copy.set(each.getKey(), sorted(each.getValue())));
            return copy;
        }
        return tree.isBigDecimal() ? new DecimalNode(shortest(tree.decimalValue())) : tree;
    }

    /// Keeps one digit after the point, unless that would spell out a large exponent.
    private static BigDecimal shortest(BigDecimal number) {
        BigDecimal stripped = number.stripTrailingZeros();
        return stripped.scale() < 1 && stripped.scale() > -PLAIN_ZEROS_MAX
                ? stripped.setScale(1)
                : stripped;
    }

    /// Counts a value and all values within it.
    static long valueCount(JsonNode tree) {
        return 1 + tree.valueStream().mapToLong(JsonTrees::valueCount).sum();
    }

    static Set<String> identities(List<JsonNode> values) {
        return values.stream().map(JsonTrees::identity).collect(Collectors.toSet());
    }

    /// Returns a text that is equal for equal values, where 1 equals 1.0. Unlike nodes and lists,
    /// strings with equal hash codes do not slow down a hash table.
    static String identity(JsonNode value) {
        var text = new StringBuilder();
        appendIdentity(value, text);
        return text.toString();
    }

    private static void appendIdentity(JsonNode value, StringBuilder text) {
        switch (value.getNodeType()) {
            case NUMBER -> text.append(value.decimalValue().stripTrailingZeros());
            case STRING -> appendString(value.textValue(), text);
            case ARRAY -> {
                text.append('[');
                value.forEach(each -> appendIdentity(each, text));
            }
            case OBJECT -> {
                text.append('{');
                value.propertyStream()
                        .sorted(Map.Entry.comparingByKey())
                        .forEach(each -> {
                            appendString(each.getKey(), text);
                            appendIdentity(each.getValue(), text);
                        });
            }
            default -> text.append(value.asText());
        }
        text.append(';');
    }

    private static void appendString(String string, StringBuilder text) {
        text.append(string.length()).append('"').append(string);
    }
}
