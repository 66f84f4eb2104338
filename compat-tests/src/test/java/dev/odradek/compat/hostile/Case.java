package dev.odradek.compat.hostile;

import dev.odradek.compat.harness.Node;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.jspecify.annotations.Nullable;

/// One hostile input case: frames sent on one connection, and the expected result of each, which is
/// numeric error codes (0 if there is no error), `close` or `silence`.
///
/// @param kafka the results from Apache Kafka 4.3.1
/// @param ours the results from Odradek, which differ only where it is stricter or lacks a feature
public record Case(String name, List<byte[]> frames, String kafka, String ours) {
    /// The connection was closed.
    static final String CLOSE = "close";

    /// No response arrived within two seconds.
    public static final String SILENCE = "silence";

    static Case same(String name, String response, byte[]... frames) {
        return new Case(name, List.of(frames), response, response);
    }

    /// A case in which Odradek deliberately differs from Apache Kafka.
    static Case better(String name, String kafka, String ours, byte[]... frames) {
        return new Case(name, List.of(frames), kafka, ours);
    }

    /// Returns the results expected from this implementation.
    public String expected(Node.Kind kind) {
        return switch (kind) {
            case ODRADEK -> ours;
            case KAFKA -> kafka;
        };
    }

    /// Sends the frames and returns the results.
    public String play(int port, Duration within) throws IOException {
        var responses = new ArrayList<String>();
        try (var wire = new Wire(port)) {
            for (byte[] frame : frames) {
                wire.send(frame);
                String response = describe(frame, wire.receive(within));
                responses.add(response);
                if (response.equals(CLOSE)) {
                    break;
                }
            }
        }
        return String.join(" ", responses);
    }

    private static String describe(byte[] frame, Wire.Result reply) {
        return switch (reply) {
            case Wire.Result.Response(ByteBuffer bytes) -> codes(frame, bytes);
            case Wire.Result.Closed _ -> CLOSE;
            case Wire.Result.Silence _ -> SILENCE;
        };
    }

    private static String codes(byte[] frame, ByteBuffer response) {
        var request = ByteBuffer.wrap(frame);
        @Nullable ApiKeys api = ApiKeys.forId(request.getShort(4));
        short version = request.getShort(6);
        if (api == ApiKeys.API_VERSIONS && version > api.latestVersion()) {
            return apiVersionsOfZero(response);
        }
        new ResponseHeaderData(
                new ByteBufferAccessor(response), api.responseHeaderVersion(version));
        Map<Errors, Integer> counts =
                AbstractResponse.parseResponse(api, new ByteBufferAccessor(response), version)
                        .errorCounts();
        String codes =
                counts.keySet().stream()
                        .filter(error -> error != Errors.NONE)
                        .map(error -> Short.toString(error.code()))
                        .sorted()
                        .collect(Collectors.joining(","));
        return codes.isEmpty() ? "0" : codes;
    }

    /// A server responds to an unsupported ApiVersions version in version 0, which every client can
    /// parse.
    private static String apiVersionsOfZero(ByteBuffer response) {
        response.getInt();
        var body = new ApiVersionsResponseData(new ByteBufferAccessor(response), (short) 0);
        return body.errorCode()
                + " "
                + body.apiKeys().stream()
                        .map(key -> key.apiKey() + ":" + key.minVersion() + "-" + key.maxVersion())
                        .toList();
    }

    @Override
    public String toString() {
        return name;
    }
}
