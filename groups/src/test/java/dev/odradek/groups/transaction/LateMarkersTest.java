package dev.odradek.groups.transaction;

import static dev.odradek.groups.transaction.TransactionScenario.P;
import static dev.odradek.groups.transaction.TransactionScenario.Q;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.groups.GroupScenario.CapturedResponse;
import dev.odradek.groups.transaction.TransactionScenario.Producer;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.message.EndTxnResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Compares a coordinator whose markers are written as late as possible with the plain way, in
/// which they are written before the client's next request.
class LateMarkersTest {
    private enum Step {
        INIT,
        ADD_P,
        ADD_Q,
        COMMIT,
        ABORT
    }

    private static final int STEPS = 4;

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void everySequenceHasTheSameOutcome(int transactionVersion) {
        compareExtensions(transactionVersion, List.of());
    }

    private static void compareExtensions(int transactionVersion, List<Step> steps) {
        if (steps.size() == STEPS) {
            assertThat(new Run(transactionVersion, true).outcome(steps))
                    .as("%s", steps)
                    .isEqualTo(new Run(transactionVersion, false).outcome(steps));
            return;
        }
        for (Step next : Step.values()) {
            var longer = new ArrayList<>(steps);
            longer.add(next);
            compareExtensions(transactionVersion, longer);
        }
    }

    private static final class Run {
        private final TransactionScenario scenario;
        private final boolean bumpsEpoch;
        private final boolean areMarkersLate;
        private final List<Object> responses = new ArrayList<>();
        private Producer producer;

        Run(int transactionVersion, boolean areMarkersLate) {
            this.scenario = new TransactionScenario(transactionVersion);
            this.bumpsEpoch = transactionVersion >= 2;
            this.areMarkersLate = areMarkersLate;
            this.producer = scenario.init();
        }

        /// Returns the responses, the log and the markers.
        List<Object> outcome(List<Step> steps) {
            scenario.completeMarkers(!areMarkersLate);
            for (Step step : steps) {
                switch (step) {
                    case INIT -> init();
                    case ADD_P -> add(P);
                    case ADD_Q -> add(Q);
                    case COMMIT, ABORT -> end(step == Step.COMMIT);
                }
            }
            scenario.completeMarkers(true);
            return List.of(responses, scenario.log(), scenario.markers());
        }

        private void init() {
            producer =
                    TransactionScenario.producer(
                            call(() -> scenario.sendInit(null), TransactionScenario::error));
        }

        private void add(TopicPartition partition) {
            call(
                    () ->
                            bumpsEpoch
                                    ? scenario.sendAddFromRemoteBroker(producer, partition)
                                    : scenario.sendAdd(3, producer, partition),
                    TransactionScenario::added);
        }

        private void end(boolean commits) {
            EndTxnResponse response =
                    call(
                                    () -> scenario.sendEnd(bumpsEpoch ? 5 : 4, producer, commits),
                                    each -> ErrorCode.of(each.get().errorCode()))
                            .get();
            if (bumpsEpoch && response.errorCode() == ErrorCode.NONE.code()) {
                producer = new Producer(response.producerId(), response.producerEpoch());
            }
        }

        /// Writes the pending markers only if the request waits for them, or must be repeated.
        private <R> CapturedResponse<R> call(
                Supplier<CapturedResponse<R>> send,
                Function<CapturedResponse<R>, ErrorCode> errorOf) {
            CapturedResponse<R> response = send.get();
            if (!response.isDone()) {
                writeMarkers();
            } else if (errorOf.apply(response) == ErrorCode.CONCURRENT_TRANSACTIONS) {
                writeMarkers();
                response = send.get();
            }
            responses.add(response.get());
            return response;
        }

        private void writeMarkers() {
            scenario.completeMarkers(true);
            scenario.completeMarkers(!areMarkersLate);
        }
    }
}
