package dev.odradek.wire.generator;

import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.io.InputStream;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Information that the schemas lack, read from `overlay.json`: for a list in a response, the list
/// in the request from which an error response creates one element per item.
///
/// @param mirrors the rules by the path of the response list, such as
///   `ProduceResponse.responses.partitionResponses`
record Overlay(Map<String, Mirror> mirrors) {

    /// The rule by which an error response fills one list.
    ///
    /// @param from the paths of the request lists, relative to the request element that corresponds
    ///   to the enclosing response element: `a.b` iterates over the list `b` of every element of
    ///   `a`, and `names:topic` copies each primitive element of `names` into the response field
    ///   `topic`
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
