package dev.odradek.benchmarks.work;

import dev.odradek.benchmarks.load.BlockingClient;
import dev.odradek.compat.harness.Node;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.ApiVersionsRequest;
import dev.odradek.wire.message.ApiVersionsResponse.SupportedFeatureKey;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.BrokerHeartbeatRequest;
import dev.odradek.wire.message.BrokerRegistrationRequest;
import dev.odradek.wire.message.BrokerRegistrationRequest.Feature;
import dev.odradek.wire.message.BrokerRegistrationRequest.Listener;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/// A broker that exists only in the metadata. It registers and is unfenced, but does not host the
/// partitions assigned to it. Its port accepts connections and never responds.
final class FakeBroker implements AutoCloseable {
    private static final int ID = 100;

    private final ServerSocket port;
    // Kept open for the lifetime of the broker.
    private final BlockingClient client;

    private FakeBroker(ServerSocket port, BlockingClient client) {
        this.port = port;
        this.client = client;
    }

    /// Registers with the active controller.
    ///
    /// @param controllerPort the active controller's port
    static FakeBroker register(int controllerPort)
            throws IOException, MeasurementRejectedException {
        var port = new ServerSocket(0, 100, InetAddress.getLoopbackAddress());
        var client = new BlockingClient(controllerPort);
        var broker = new FakeBroker(port, client);
        try {
            broker.register();
            return broker;
        } catch (IOException | MeasurementRejectedException | RuntimeException e) {
            broker.close();
            throw e;
        }
    }

    private void register() throws IOException, MeasurementRejectedException {
        var listener = new Listener().name("PLAINTEXT").host("127.0.0.1").port(port.getLocalPort());
        var registered =
                client.call(
                        Apis.BROKER_REGISTRATION,
                        new BrokerRegistrationRequest()
                                .brokerId(ID)
                                .clusterId(Node.CLUSTER_ID)
                                .incarnationId(random())
                                .listeners(List.of(listener))
                                .features(features())
                                .logDirs(List.of(random())));
        check("registration", registered.errorCode());
        var heartbeat =
                client.call(
                        Apis.BROKER_HEARTBEAT,
                        new BrokerHeartbeatRequest()
                                .brokerId(ID)
                                .brokerEpoch(registered.brokerEpoch())
                                // The broker epoch is the registration's offset, which suffices for
                                // unfencing.
                                .currentMetadataOffset(registered.brokerEpoch())
                                .wantFence(false));
        check("heartbeat", heartbeat.errorCode());
        if (heartbeat.isFenced()) {
            throw new MeasurementRejectedException(
                    "the controller did not unfence the fake broker");
        }
    }

    /// Returns the features that the controller supports.
    private List<Feature> features() throws IOException {
        var request =
                new ApiVersionsRequest()
                        .clientSoftwareName("odradek-benchmark")
                        .clientSoftwareVersion("1");
        List<Feature> features = new ArrayList<>();
        for (SupportedFeatureKey each :
                client.call(Apis.API_VERSIONS, request).supportedFeatures()) {
            features.add(
                    new Feature()
                            .name(each.name())
                            .minSupportedVersion(each.minVersion())
                            .maxSupportedVersion(each.maxVersion()));
        }
        return features;
    }

    private static void check(String what, short error) throws MeasurementRejectedException {
        if (error != 0) {
            throw new MeasurementRejectedException(
                    "the fake broker's %s failed: %s".formatted(what, ErrorCode.of(error)));
        }
    }

    private static Uuid random() {
        UUID id = UUID.randomUUID();
        return new Uuid(id.getMostSignificantBits(), id.getLeastSignificantBits());
    }

    @Override
    public void close() throws IOException {
        client.close();
        port.close();
    }
}
