package dev.odradek.compat.comparison;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.odradek.compat.comparison.Clusters.Both;
import dev.odradek.compat.harness.Await;
import dev.odradek.compat.security.AccessRequest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.common.protocol.Errors;

/// Sends the requests of one seed to both clusters, and collects the differences.
final class Comparison {
    private static final int CONTEXT = 300;
    private static final Set<Errors> INVALID_BATCH =
            Set.of(Errors.INVALID_RECORD, Errors.INVALID_TIMESTAMP, Errors.MESSAGE_TOO_LARGE);

    private final Clusters clusters;
    private final List<String> transcript = new ArrayList<>();
    private final List<String> differences = new ArrayList<>();

    Comparison(Clusters clusters) {
        this.clusters = clusters;
    }

    /// Compares the responses to a request, and returns Kafka's.
    ObjectNode compare(Request request) {
        return compare(request, _ -> {});
    }

    /// @param mask removes from a response what may differ
    ObjectNode compare(Request request, Consumer<ObjectNode> mask) {
        Both<ObjectNode> responses = clusters.both(side -> side.call(request));
        if (!exemptsErrors(
                request,
                responses.map(each -> Errors.forCode(each.findPath("errorCode").shortValue())))) {
            compare(request, responses.map(response -> text(response, mask)));
        }
        return responses.kafka();
    }

    private boolean exemptsErrors(Request request, Both<Errors> errors) {
        return switch (errors.kafka()) {
            case UNKNOWN_SERVER_ERROR ->
                    exempts(
                            Exemption.COMMIT_TOO_LARGE,
                            errors.odradek() == Errors.INVALID_COMMIT_OFFSET_SIZE);
            case NOT_ENOUGH_REPLICAS ->
                    exempts(Exemption.VALIDATED_FIRST, INVALID_BATCH.contains(errors.odradek()));
            case INVALID_RECORD, INVALID_TIMESTAMP ->
                    exempts(
                            Exemption.CONVERTED_FIRST,
                            request.api().equals("Produce")
                                    && request.version() < 3
                                    && errors.odradek() == Errors.MESSAGE_TOO_LARGE);
            default -> false;
        };
    }

    /// Compares a state that the clusters reach in the background. Equal observations end the wait.
    void compareEventually(Object subject, Function<Side, String> observe) {
        compare(
                subject,
                Await.within(Side.TIMEOUT)
                        .settled(
                                subject.toString(),
                                () -> clusters.both(observe),
                                both -> both.kafka().equals(both.odradek())));
    }

    /// Records a difference unless the two texts are equal.
    void compare(Object subject, Both<String> texts) {
        note(subject + "\n  " + texts.kafka());
        int at = Arrays.mismatch(texts.kafka().toCharArray(), texts.odradek().toCharArray());
        if (at >= 0) {
            note("  Odradek differs: " + texts.odradek());
            differences.add(
                    "%s\n    Kafka:   %s\n    Odradek: %s"
                            .formatted(
                                    subject,
                                    around(texts.kafka(), at),
                                    around(texts.odradek(), at)));
        }
    }

    /// Returns whether a known difference applies, and notes it if so.
    boolean exempts(Exemption exemption, boolean applies) {
        if (applies) {
            note("Exemption " + exemption + ": " + exemption.reason());
        }
        return applies;
    }

    void note(String line) {
        transcript.add(line);
    }

    /// Returns the canonical text of a response, without what the mask removes.
    static String text(ObjectNode response, Consumer<ObjectNode> mask) {
        ObjectNode copy = response.deepCopy();
        mask.accept(copy);
        return AccessRequest.text(copy);
    }

    /// Returns a mask that removes fields at any depth.
    static Consumer<ObjectNode> without(String... fields) {
        return response -> {
            for (String field : fields) {
                for (JsonNode parent : response.findParents(field)) {
                    ((ObjectNode) parent).remove(field);
                }
            }
        };
    }

    private static String around(String text, int at) {
        int from = Math.max(0, at - CONTEXT);
        int until = Math.min(text.length(), at + CONTEXT);
        return (from > 0 ? "..." : "")
                + text.substring(from, until)
                + (until < text.length() ? "..." : "");
    }

    List<String> transcript() {
        return transcript;
    }

    List<String> differences() {
        return differences;
    }
}
