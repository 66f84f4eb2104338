package dev.odradek.broker.simulation.settings;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.AnySchema;
import dev.odradek.broker.config.ForeignRegistry;
import dev.odradek.broker.coordinator.CoordinatorType;
import dev.odradek.broker.registry.rest.Permissions;
import dev.odradek.broker.registry.rest.RestRequest;
import dev.odradek.broker.registry.rest.RestResponse;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.JoinGroupRequest;
import dev.odradek.wire.message.JoinGroupRequest.JoinGroupRequestProtocol;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Shows what the settings of the schema registry do.
class RegistrySettingsTest extends SettingsFixture {
    private static final String LISTENER = "odradek.registry.listener=http://127.0.0.1:0 ";

    private RestResponse request(String method, String path, String body) {
        var response = new CompletableFuture<RestResponse>();
        node(1).useRegistry(api -> {
            var _ =
                    api.handle(new RestRequest(method, path, Map.of(), body, true), Permissions.ALL)
                            .thenAccept(response::complete);
        });
        return join(response);
    }

    private RestResponse register() {
        return request("POST", "/subjects/t-value/versions", "{\"schema\":\"a\"}");
    }

    @Test
    void storesSchemasInConfiguredTopic() {
        startReplicated(
                LISTENER + "odradek.registry.topic=own odradek.registry.replication.factor=2");
        assertThat(register().status()).isEqualTo(200);
        assertThat(partition("own").replicas()).hasSize(2);
        assertThat(log("own").logEndOffset()).isPositive();
    }

    @Test
    void appliesDefaultCompatibility() {
        start(LISTENER + "odradek.registry.compatibility=FULL");
        assertThat(request("GET", "/config", "").body()).contains("FULL");
    }

    @Test
    void rejectsChangesWhileReadOnly() {
        start(LISTENER + "odradek.registry.read.only=true");
        assertThat(register().body()).contains("read-only");
    }

    @Test
    void rejectsChangesWhileAnotherRegistryRuns() {
        start(LISTENER + "odradek.registry.foreign.group=" + GROUP);
        coordinator(CoordinatorType.GROUP);
        call(
                1,
                Apis.JOIN_GROUP,
                3,
                new JoinGroupRequest()
                        .groupId(GROUP)
                        .sessionTimeoutMs(60_000)
                        .rebalanceTimeoutMs(60_000)
                        .protocolType(ForeignRegistry.PROTOCOL_TYPE)
                        .protocols(List.of(new JoinGroupRequestProtocol().name("v0"))));
        assertThat(register().body()).contains("Another schema registry is running");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"odradek.registry.validate.keys=t", "odradek.registry.validate.values=t"})
    void rejectsRecordWithoutSchemaId(String settings) {
        start(LISTENER + settings);
        assertError(produce(batch("key", new byte[] {9})).errorCode(), ErrorCode.INVALID_RECORD);
    }

    @ParameterizedTest
    @CsvSource({"t, INVALID_RECORD", "other, NONE"})
    void validatesPayloadsOfMatchingTopics(String topics, ErrorCode expected) {
        start(
                LISTENER
                        + "odradek.registry.validate.values=t odradek.registry.validate.payloads="
                        + topics);
        String schema = "{\"schema\":\"%s\"}".formatted(AnySchema.UNSATISFIABLE);
        assertThat(request("POST", "/subjects/t-value/versions", schema).status()).isEqualTo(200);
        // The magic byte, schema ID 1, and the payload.
        byte[] value = {0, 0, 0, 0, 1, 9};

        assertError(produce(batch("key", value)).errorCode(), expected);
    }
}
