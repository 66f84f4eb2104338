package dev.odradek.broker.metadata;

import dev.odradek.broker.peer.PeerChannels;
import dev.odradek.metadata.BrokerRegistration;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.Endpoint;
import dev.odradek.metadata.ImageDelta;

/// Has nobody wait for the answer of a broker that was fenced: one that is paused or cut off would
/// keep them until their requests time out, though others lead its partitions.
public final class FencedBrokers implements MetadataPublisher.Subscriber {
    private final String listener;
    private final MetadataPublisher publisher;
    private final PeerChannels channels;

    /// @param listener that brokers use among themselves
    public FencedBrokers(String listener, MetadataPublisher publisher, PeerChannels channels) {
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

    /// Once the image is seen: whoever is told of the failure looks there for another broker.
    private void disconnect(Endpoint endpoint, ClusterImage image) {
        var _ =
                publisher
                        .reached(image.provenance().offset())
                        .thenRun(() -> channels.disconnect(endpoint.address()));
    }
}
