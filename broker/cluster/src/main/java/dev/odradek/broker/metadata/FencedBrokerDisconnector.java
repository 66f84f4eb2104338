package dev.odradek.broker.metadata;

import dev.odradek.broker.peer.PeerChannels;
import dev.odradek.metadata.BrokerRegistration;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.Endpoint;
import dev.odradek.metadata.ImageDelta;

/// Closes the connections to a broker when it is fenced. If the broker is paused or partitioned,
/// pending requests would otherwise wait until they time out, although other brokers already lead
/// its partitions.
public final class FencedBrokerDisconnector implements MetadataPublisher.Subscriber {
    private final String listener;
    private final MetadataPublisher publisher;
    private final PeerChannels channels;

    /// @param listener the inter-broker listener name
    public FencedBrokerDisconnector(
            String listener, MetadataPublisher publisher, PeerChannels channels) {
        this.listener = listener;
        this.publisher = publisher;
        this.channels = channels;
    }

    @Override
    public void onImage(ImageDelta delta, ClusterImage image) {
        for (int id : delta.brokers().keySet()) {
            BrokerRegistration before = delta.before().broker(id);
            BrokerRegistration now = image.broker(id);
            if (before != null && !before.fenced() && (now == null || now.fenced())) {
                before.endpoint(listener).ifPresent(endpoint -> disconnect(endpoint, image));
            }
        }
    }

    /// Disconnects only after the image is published, because the callers whose requests fail look
    /// up the new leader in it.
    private void disconnect(Endpoint endpoint, ClusterImage image) {
        var _ =
                publisher
                        .whenApplied(image.provenance().offset())
                        .thenRun(() -> channels.disconnect(endpoint.address()));
    }
}
