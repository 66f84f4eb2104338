package dev.odradek.compat.security;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.odradek.compat.harness.Home;
import dev.odradek.compat.hostile.Wire;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.network.RequestConvertToJson;

/// A request from a line of `access-questions.txt`. Its response is rendered as canonical text:
/// fields that vary between runs are omitted, and list elements are sorted.
///
/// @param isForController whether the request is sent to the controller listener
/// @param isBrief whether only the error codes are rendered
public record AccessRequest(
        String line,
        boolean isForController,
        ApiKeys api,
        short version,
        boolean isBrief,
        Message body) {
    private static final Pattern LINE =
            Pattern.compile("(controller )?(\\w+) (\\d+)(!?) (\\{.*\\})");
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final ObjectMapper JSON = new ObjectMapper();

    /// Fields that depend on the node or the clock, or whose wording is Odradek's own.
    private static final Set<String> IGNORED_FIELDS =
            Set.of(
                    "throttleTimeMs",
                    "port",
                    "topicId",
                    "producerId",
                    "leaderEpoch",
                    "errorMessage");

    /// Returns all requests in file order.
    public static List<AccessRequest> all() throws IOException {
        Path file = Home.checkout().resolve("compat-tests/src/test/resources/access-questions.txt");
        List<AccessRequest> all = new ArrayList<>();
        for (String line : Files.readAllLines(file)) {
            if (!line.isEmpty() && !line.startsWith("#")) {
                all.add(of(line));
            }
        }
        return all;
    }

    private static AccessRequest of(String line) throws IOException {
        Matcher parts = LINE.matcher(line);
        if (!parts.matches()) {
            throw new IllegalArgumentException(line);
        }
        ApiKeys api =
                Arrays.stream(ApiKeys.values())
                        .filter(key -> key.name.equals(parts.group(2)))
                        .findFirst()
                        .orElseThrow();
        short version = Short.parseShort(parts.group(3));
        return new AccessRequest(
                line,
                parts.group(1) != null,
                api,
                version,
                !parts.group(4).isEmpty(),
                body(api, version, (ObjectNode) JSON.readTree(parts.group(5))));
    }

    /// Returns a request with the given fields, and defaults for all others.
    private static Message body(ApiKeys api, short version, ObjectNode fields) {
        String type = "org.apache.kafka.common.message." + api.name + "RequestData";
        try {
            Class<?> data = Class.forName(type);
            Class<?> converter = Class.forName(type + "JsonConverter");
            Object usual = data.getDeclaredConstructor().newInstance();
            var all =
                    (ObjectNode)
                            converter
                                    .getMethod("write", data, short.class)
                                    .invoke(null, usual, version);
            all.setAll(fields);
            return (Message)
                    converter
                            .getMethod("read", JsonNode.class, short.class)
                            .invoke(null, all, version);
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException(api + " " + version + " " + fields, e);
        }
    }

    /// Sends the request from the given loopback address and returns the response as text.
    public String send(int port, InetAddress from) throws IOException {
        try (var wire = new Wire(port, from)) {
            wire.send(Wire.frame(api, version, body));
            return switch (wire.receive(TIMEOUT)) {
                case Wire.Result.Response(ByteBuffer bytes) -> text(bytes);
                case Wire.Result.Closed _ -> "closed";
                case Wire.Result.Silence _ -> "silence";
            };
        }
    }

    private String text(ByteBuffer payload) {
        new ResponseHeaderData(new ByteBufferAccessor(payload), api.responseHeaderVersion(version));
        var response =
                AbstractResponse.parseResponse(api, new ByteBufferAccessor(payload), version);
        return isBrief
                ? response.errorCounts().keySet().stream().sorted().toList().toString()
                : text(RequestConvertToJson.response(response, version));
    }

    /// Returns the canonical text of a response.
    public static String text(JsonNode node) {
        return switch (node) {
            case ArrayNode array -> {
                List<String> elements = new ArrayList<>();
                array.forEach(element -> elements.add(text(element)));
                yield elements.stream().sorted().toList().toString();
            }
            case ObjectNode object -> {
                var fields = new TreeMap<String, String>();
                for (var field : object.properties()) {
                    if (!IGNORED_FIELDS.contains(field.getKey())) {
                        fields.put(field.getKey(), text(field.getValue()));
                    }
                }
                yield fields.toString();
            }
            default -> node.asText();
        };
    }

    @Override
    public String toString() {
        return line;
    }
}
