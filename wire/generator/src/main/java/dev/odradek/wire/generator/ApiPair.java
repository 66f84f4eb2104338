package dev.odradek.wire.generator;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/// A request and its response.
record ApiPair(KafkaSchema request, KafkaSchema response) {

    ApiPair {
        if (request.apiKey() != response.apiKey()
                || !response.versions().equals(request.versions())) {
            throw new IllegalArgumentException(
                    request.name() + " and " + response.name() + " differ in key or versions");
        }
    }

    /// Returns all pairs, sorted by API key.
    static List<ApiPair> pairs(List<KafkaSchema> schemas) {
        Map<String, KafkaSchema> responses =
                schemas.stream()
                        .filter(schema -> schema.kind().equals("response"))
                        .collect(Collectors.toMap(KafkaSchema::apiName, Function.identity()));
        return schemas.stream()
                .filter(schema -> schema.kind().equals("request"))
                .sorted(Comparator.comparingInt(KafkaSchema::apiKey))
                .map(request -> new ApiPair(request, responseTo(request, responses)))
                .toList();
    }

    private static KafkaSchema responseTo(KafkaSchema request, Map<String, KafkaSchema> responses) {
        KafkaSchema response = responses.get(request.apiName());
        if (response == null) {
            throw new IllegalArgumentException(request.name() + " has no response");
        }
        return response;
    }

    /// The constant name, such as `LIST_OFFSETS`.
    String constant() {
        return request.apiName().replaceAll("(?<=[a-z])(?=[A-Z])", "_").toUpperCase(Locale.ROOT);
    }

    /// The method name, such as `listOffsets`.
    String method() {
        String name = request.apiName();
        return Character.toLowerCase(name.charAt(0)) + name.substring(1);
    }
}
