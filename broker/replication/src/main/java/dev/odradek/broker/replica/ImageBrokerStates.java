package dev.odradek.broker.replica;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.broker.partition.BrokerStates;
import dev.odradek.metadata.BrokerRegistration;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.Endpoint;
import dev.odradek.wire.codec.Uuid;
import org.jspecify.annotations.Nullable;

/// The state of other brokers according to the latest metadata image.
final class ImageBrokerStates implements BrokerStates {
    private final String listener;
    private volatile ClusterImage image = ClusterImage.EMPTY;

    /// @param listener the inter-broker listener name
    ImageBrokerStates(String listener) {
        this.listener = listener;
    }

    void onImage(ClusterImage newer) {
        image = newer;
    }

    @Override
    public boolean isEligible(int brokerId) {
        BrokerRegistration broker = image.broker(brokerId);
        return broker != null && broker.isActive();
    }

    @Override
    public boolean isOnline(int brokerId, Uuid directory) {
        BrokerRegistration broker = image.broker(brokerId);
        return broker != null && broker.hasOnlineDirectory(directory);
    }

    @Override
    public boolean isAlive(int brokerId) {
        BrokerRegistration broker = image.broker(brokerId);
        return broker != null && !broker.fenced();
    }

    @Override
    public long epoch(int brokerId) {
        BrokerRegistration broker = image.broker(brokerId);
        return broker == null ? UNKNOWN_EPOCH : broker.epoch();
    }

    @Override
    public @Nullable String rack(int brokerId) {
        BrokerRegistration broker = image.broker(brokerId);
        return broker == null ? null : broker.rack();
    }

    /// Returns a broker's inter-broker address, or null if unknown.
    @Nullable PeerAddress address(int brokerId) {
        BrokerRegistration broker = image.broker(brokerId);
        return broker == null
                ? null
                : broker.endpoint(listener).map(Endpoint::address).orElse(null);
    }
}
