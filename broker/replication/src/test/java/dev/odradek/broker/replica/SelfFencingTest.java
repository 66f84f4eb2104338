package dev.odradek.broker.replica;

import static dev.odradek.broker.replica.SimBroker.A;
import static dev.odradek.broker.replica.SimBroker.BROKER;
import static dev.odradek.broker.replica.SimBroker.FAILURE_TIMEOUT_MS;
import static dev.odradek.broker.replica.SimBroker.METADATA;
import static dev.odradek.broker.replica.SimBroker.brokers;
import static dev.odradek.broker.replica.SimBroker.partition;
import static dev.odradek.broker.replica.SimBroker.registration;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.metadata.MetadataVersion;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests when a broker with a stalled disk fences itself, and when it rejoins.
class SelfFencingTest {
    private static final long FENCED_WITHIN_MS = FAILURE_TIMEOUT_MS + 2_000;

    @AutoClose private final SimBroker broker = new SimBroker();

    /// The only partition is in `/a`.
    @ParameterizedTest
    @CsvSource({
        "V3_7_IV2, /metadata, 1 2, true",
        "V3_7_IV2, /metadata, 1, false",
        "V3_7_IV2, /metadata, 2, true",
        "V3_7_IV2, /a, 1 2, false",
        "V3_6_IV2, /a, 1 2, true",
        "V3_6_IV2, /a, 1, false",
        "V3_6_IV2, /a, 2, false",
        "V3_6_IV2, /b, 1 2, false"
    })
    void fencesItselfOnlyIfThatLetsAnotherBrokerTakeOver(
            MetadataVersion version, Path stalled, String isr, boolean isFenced) {
        broker.start(version);
        broker.publish(partition(brokers(isr).getFirst()).isr(brokers(isr)));

        stallUntilTimeout(stalled);

        assertFenced(isFenced);
    }

    @Test
    void lastActiveBrokerKeepsServing() {
        broker.start();
        broker.publish(registration(2).fenced(true), registration(3).inControlledShutdown(true));

        stallUntilTimeout(METADATA);

        assertFenced(false);
    }

    @Test
    void waitsForTheFailureTimeout() {
        broker.start();
        broker.stall(METADATA);

        broker.tasks.runUntil(() -> !broker.listeners.acceptsClients, FENCED_WITHIN_MS);

        assertThat(broker.node.stalls().metadata().stalledMs()).isEqualTo(FAILURE_TIMEOUT_MS);
    }

    /// Until then, the broker would serve the leaderships that it has lost.
    @Test
    void rejoinsOnlyOnceItsMetadataShowsItAsFenced() {
        broker.start();
        stallUntilTimeout(METADATA);

        resume(METADATA);
        assertFenced(true);

        publishFencing();
        assertFenced(false);
    }

    @Test
    void staysFencedUntilAllStalledDirectoriesRespond() {
        startWithoutDirectoryAssignments();
        stallUntilTimeout(A);
        publishFencing();
        stallUntilTimeout(METADATA);

        resume(A);
        assertFenced(true);

        resume(METADATA);
        assertFenced(false);
    }

    @Test
    void laterStallCancelsAPendingRejoin() {
        startWithoutDirectoryAssignments();
        stallUntilTimeout(A);
        resume(A);
        stallUntilTimeout(A);

        publishFencing();
        assertFenced(true);

        resume(A);
        assertFenced(false);
    }

    private void startWithoutDirectoryAssignments() {
        broker.start(MetadataVersion.V3_6_IV2);
        broker.publish(partition(BROKER, BROKER, 2));
    }

    private void stallUntilTimeout(Path directory) {
        broker.stall(directory);
        broker.tasks.runForMs(FENCED_WITHIN_MS);
    }

    private void resume(Path directory) {
        broker.machine.device(directory).resume();
        broker.tasks.runForMs(1_000);
    }

    private void publishFencing() {
        broker.publish(
                registration(BROKER).brokerEpoch(broker.controller.brokerEpoch).fenced(true));
    }

    private void assertFenced(boolean isFenced) {
        assertThat(broker.listeners.acceptsClients).as("accepts clients").isEqualTo(!isFenced);
        assertThat(broker.controller.heartbeats.getLast().wantFence())
                .as("requests fencing")
                .isEqualTo(isFenced);
    }
}
