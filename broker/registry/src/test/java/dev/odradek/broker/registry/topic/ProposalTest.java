package dev.odradek.broker.registry.topic;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.fixture.CapturedLog;
import dev.odradek.broker.registry.rules.Change.Decision;
import dev.odradek.broker.registry.state.RegistryException;
import dev.odradek.broker.registry.state.RegistryException.Code;
import dev.odradek.broker.registry.state.RegistryState;
import dev.odradek.broker.registry.state.Schema;
import dev.odradek.broker.registry.state.Version;
import dev.odradek.broker.registry.state.VersionKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.logging.Level;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ProposalTest {
    private final List<CompletableFuture<Integer>> results = new ArrayList<>();

    /// Returns a call that registers a text under the next ID.
    private WriteCall<?> register(String text) {
        results.add(new CompletableFuture<>());
        return new WriteCall<>(
                state -> {
                    int id = state.highestId() + 1;
                    var version =
                            new Version(
                                    new VersionKey("s", id),
                                    id,
                                    new Schema("AVRO", text, List.of(), Map.of(), Map.of()));
                    return new Decision<>(List.of(version.toRecord()), id);
                },
                results.getLast());
    }

    private List<Object> outcomes(Proposal proposal) {
        proposal.decided().forEach(WriteCall::commit);
        return results.stream()
                .map(each ->
                        each.<Object>handle((id, e) ->
                                        e instanceof RegistryException known ? known.code() : id)
                                .getNow("deferred"))
                .toList();
    }

    @Test
    void decidesEachChangeOnTheEarlierOnesUntilTheBatchIsFull() {
        List<WriteCall<?>> calls =
                Stream.of(
                                "a".repeat(400),
                                "b".repeat(2_000),
                                "\ud800",
                                "c".repeat(400),
                                "d".repeat(400))
                        .<WriteCall<?>>map(this::register)
                        .toList();

        Proposal proposal = Proposal.of(calls, RegistryState.EMPTY, 1_500, null);

        assertThat(outcomes(proposal))
                .containsExactly(1, Code.TOO_LARGE, Code.INVALID_SCHEMA, 2, "deferred");
        assertThat(proposal.deferred()).hasSize(1);
        assertThat(
                        OwnBatches.encode(
                                        proposal.records(), 0, Long.MIN_VALUE, Integer.MAX_VALUE, 0)
                                .readableBytes())
                .isLessThanOrEqualTo(
                        OwnBatches.EMPTY_BYTES + (int) OwnBatches.sizeBytes(proposal.records()));
    }

    /// Returns a call that writes a version without looking at the state.
    private WriteCall<?> write(int number, int id, String text) {
        results.add(new CompletableFuture<>());
        var schema = new Schema("AVRO", text, List.of(), Map.of(), Map.of());
        var version = new Version(new VersionKey("s", number), id, schema);
        return new WriteCall<>(
                _ -> new Decision<>(List.of(version.toRecord()), id), results.getLast());
    }

    @Test
    void rejectsOnlyTheChangesThatReuseAnIdOrAVersion() {
        List<WriteCall<?>> calls =
                List.of(register("a"), write(5, 1, "other"), write(1, 5, "a"), register("b"));

        try (var bugs = new CapturedLog(Proposal.class.getName(), Level.SEVERE)) {
            Proposal proposal = Proposal.of(calls, RegistryState.EMPTY, 10_000, null);

            assertThat(outcomes(proposal)).containsExactly(1, Code.INTERNAL, Code.INTERNAL, 2);
            assertThat(proposal.records()).hasSize(2);
            assertThat(bugs.lines()).isNotEmpty().allMatch(line -> line.contains("not stored"));
        }
    }

    @Test
    void obstacleRejectsOnlyChangesThatNeedRecords() {
        WriteCall<?> write = register("a");
        results.add(new CompletableFuture<>());
        var repeated = new WriteCall<>(_ -> new Decision<>(List.of(), 5), results.getLast());

        Proposal proposal =
                Proposal.of(
                        List.of(write, repeated),
                        RegistryState.EMPTY,
                        1_500,
                        Code.UNAVAILABLE.because("busy"));

        assertThat(outcomes(proposal)).containsExactly(Code.UNAVAILABLE, 5);
        assertThat(proposal.records()).isEmpty();
    }

    @Test
    void rejectsChangeThatWouldNotReplay() {
        results.add(new CompletableFuture<>());
        var schema =
                new Schema("AVRO", "a", List.of(), Map.of("x", Double.POSITIVE_INFINITY), Map.of());
        var infinite =
                new WriteCall<>(
                        _ ->
                                new Decision<>(
                                        List.of(
                                                new Version(new VersionKey("s", 1), 1, schema)
                                                        .toRecord()),
                                        1),
                        results.getLast());

        Proposal proposal =
                Proposal.of(List.of(infinite, register("b")), RegistryState.EMPTY, 1_500, null);

        assertThat(outcomes(proposal)).containsExactly(Code.INVALID_SCHEMA, 1);
    }
}
