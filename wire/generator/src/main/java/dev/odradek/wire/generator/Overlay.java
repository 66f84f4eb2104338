package dev.odradek.wire.generator;

import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.io.InputStream;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Information that the schemas lack, from `overlay.json`: for each list in a response, the request
/// list that an error response mirrors.
///
/// @param mirrors the rules by response and path, such as
///   `ProduceResponse.responses.partitionResponses`
record Overlay(Map<String, Mirror> mirrors) {

    /// The rule by which an error response fills one list.
    ///
    /// @param from the request lists, relative to the element that the enclosing list mirrors:
    ///   `a.b` iterates over the `b` of every `a`, and `names:topic` puts non-struct elements into
    ///   the field `topic`
    /// @param rename maps a response field to a request field with a different name
    /// @param set maps a response field to a Java literal
    record Mirror(List<String> from, Map<String, String> rename, Map<String, String> set) {}

    static final Overlay NONE = new Overlay(Map.of());

    private static final String RESOURCE = "overlay.json";

    static Overlay load() throws IOException {
        try (InputStream in = Overlay.class.getResourceAsStream(RESOURCE)) {
            if (in == null) {
                throw new IOException("Missing resource " + RESOURCE);
            }
            JsonNode tree =
                    JsonMapper.builder()
                            .enable(JsonReadFeature.ALLOW_JAVA_COMMENTS)
                            .build()
                            .readTree(in);
            Map<String, Mirror> mirrors = new LinkedHashMap<>();
            tree.path("errorReplies")
                    .propertyStream()
                    .forEach(entry -> {
                        JsonNode node = entry.getValue();
                        mirrors.put(
                                entry.getKey(),
                                new Mirror(
                                        node.path("from")
                                                .valueStream()
                                                .map(JsonNode::asText)
                                                .toList(),
                                        texts(node.path("rename")),
                                        texts(node.path("set"))));
                    });
            return new Overlay(mirrors);
        }
    }

    private static Map<String, String> texts(JsonNode node) {
        Map<String, String> texts = new LinkedHashMap<>();
        node.propertyStream().forEach(e -> texts.put(e.getKey(), e.getValue().asText()));
        return texts;
    }
}
