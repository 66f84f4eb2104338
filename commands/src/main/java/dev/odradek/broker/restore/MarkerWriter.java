package dev.odradek.broker.restore;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.broker.config.NodeEnvironment;
import dev.odradek.broker.net.ClientNetwork;
import dev.odradek.broker.net.listener.BindFailedException;
import dev.odradek.broker.peer.PeerChannel;
import dev.odradek.broker.peer.PeerChannels;
import dev.odradek.broker.peer.PeerOutcome;
import dev.odradek.broker.plugin.ClusterClient.RequestFailedException;
import dev.odradek.broker.plugin.Plugins;
import dev.odradek.broker.plugin.RestoreClient.ProducerState;
import dev.odradek.broker.restore.Decisions.Outcome;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.WriteTxnMarkersRequest;
import dev.odradek.wire.message.WriteTxnMarkersRequest.WritableTxnMarker;
import dev.odradek.wire.message.WriteTxnMarkersRequest.WritableTxnMarkerTopic;
import dev.odradek.wire.message.WriteTxnMarkersResponse;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Ends transactions with WriteTxnMarkers. Kafka's admin client can only abort them, so this class
/// has its own connections, which it opens on first use.
final class MarkerWriter implements AutoCloseable {
    private static final int TIMEOUT_MS = 30_000;

    private final NodeEnvironment environment;
    private final Plugins plugins;
    private final Supplier<Map<String, String>> clientSettings;
    private @Nullable ClientNetwork network;
    private @Nullable PeerChannels channels;

    MarkerWriter(
            NodeEnvironment environment,
            Plugins plugins,
            Supplier<Map<String, String>> clientSettings) {
        this.environment = environment;
        this.plugins = plugins;
        this.clientSettings = clientSettings;
    }

    /// Blocks until the marker is replicated.
    ///
    /// @throws RequestFailedException if it may not have been written
    void write(PeerAddress leader, UndecidedTransaction transaction, Outcome outcome) {
        var result = new CompletableFuture<PeerOutcome<WriteTxnMarkersResponse>>();
        channels()
                .channel("restore", leader)
                .send(
                        Apis.WRITE_TXN_MARKERS,
                        PeerChannel.RequestBuilder.of(request(transaction, outcome), false)
                                .failingFast(),
                        TIMEOUT_MS,
                        result::complete);
        String failure =
                switch (result.join()) {
                    case PeerOutcome.Responded<WriteTxnMarkersResponse> responded ->
                            error(responded.response());
                    case PeerOutcome.Unsupported<WriteTxnMarkersResponse> _ ->
                            "it does not support WriteTxnMarkers";
                    case PeerOutcome.Failed<WriteTxnMarkersResponse> failed -> failed.reason();
                };
        if (failure != null) {
            throw new RequestFailedException(
                    "the leader at %s did not end transaction %s: %s. Run this command again"
                            .formatted(leader, transaction.name(), failure));
        }
    }

    private static WriteTxnMarkersRequest request(
            UndecidedTransaction transaction, Outcome outcome) {
        ProducerState producer = transaction.producer();
        var topic =
                new WritableTxnMarkerTopic()
                        .name(transaction.partition().topic())
                        .partitionIndexes(List.of(transaction.partition().partition()));
        var marker =
                new WritableTxnMarker()
                        .producerId(producer.id())
                        .producerEpoch(producer.epoch())
                        .coordinatorEpoch(Math.max(0, producer.coordinatorEpoch()))
                        .transactionResult(outcome == Outcome.COMMIT)
                        .topics(List.of(topic));
        return new WriteTxnMarkersRequest().markers(List.of(marker));
    }

    private static @Nullable String error(WriteTxnMarkersResponse response) {
        ErrorCode error =
                ErrorCode.of(
                        response.markers()
                                .getFirst()
                                .topics()
                                .getFirst()
                                .partitions()
                                .getFirst()
                                .errorCode());
        return error == ErrorCode.NONE ? null : "it returned " + error;
    }

    private PeerChannels channels() {
        if (channels == null) {
            try {
                network = new ClientNetwork(environment, plugins);
            } catch (BindFailedException e) {
                throw new IllegalStateException("a client network binds no listener", e);
            }
            channels = network.channels(clientSettings.get());
        }
        return channels;
    }

    @Override
    public void close() {
        if (network != null) {
            network.close();
        }
    }
}
