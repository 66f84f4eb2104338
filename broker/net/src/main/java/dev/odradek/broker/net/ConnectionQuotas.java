package dev.odradek.broker.net;

import static dev.odradek.metadata.QuotaEntity.IP;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.net.IpAddresses;
import dev.odradek.broker.config.table.EntityQuotaSettings;
import dev.odradek.broker.net.listener.ConnectionLimits;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ImageDelta;
import dev.odradek.metadata.QuotaEntity;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Combines the connection limits from the settings with the `connection_creation_rate` quotas of
/// IP addresses in the cluster metadata (KIP-612).
@OwnedBy("the metadata queue")
final class ConnectionQuotas {
    private static final Logger log = LoggerFactory.getLogger(ConnectionQuotas.class);
    private static final String RATE = EntityQuotaSettings.CONNECTION_CREATION_RATE.name();

    private final Consumer<ConnectionLimits> network;
    private ConnectionLimits settings;
    private int rateMax = Integer.MAX_VALUE;
    private Map<InetAddress, Integer> rates = Map.of();

    /// @param network receives the limits whenever they change
    /// @param settings the initial limits from the settings, which the network has already applied
    ConnectionQuotas(Consumer<ConnectionLimits> network, ConnectionLimits settings) {
        this.network = network;
        this.settings = settings;
    }

    /// Applies a dynamic config update.
    void settings(ConnectionLimits changed) {
        settings = changed;
        publish();
    }

    void onImage(ImageDelta delta, ClusterImage image) {
        if (delta.clientQuotas().keySet().stream().noneMatch(entity -> entity.has(IP))) {
            return;
        }
        int defaultMax = Integer.MAX_VALUE;
        Map<InetAddress, Integer> byAddress = new HashMap<>();
        for (var quotas : image.clientQuotas().entrySet()) {
            Double rate = quotas.getValue().get(RATE);
            if (rate == null || !quotas.getKey().has(IP)) {
                continue;
            }
            String name = ipOf(quotas.getKey());
            if (name.isEmpty()) {
                defaultMax = rate.intValue();
            } else {
                put(byAddress, name, rate.intValue());
            }
        }
        rateMax = defaultMax;
        rates = byAddress;
        publish();
    }

    /// @return the IP address, or an empty string for the default entity
    private static String ipOf(QuotaEntity entity) {
        for (QuotaEntity.Part part : entity.parts()) {
            if (part.type().equals(IP) && part.name() != null) {
                return part.name();
            }
        }
        return "";
    }

    /// Each spelling of an address is an entity of its own. All their quotas hold, so the lowest
    /// applies.
    private static void put(Map<InetAddress, Integer> byAddress, String name, int rate) {
        if (IpAddresses.parse(name) instanceof InetAddress address) {
            byAddress.merge(address, rate, Math::min);
        } else {
            // Kafka also accepts host names, but a DNS lookup would block the thread that applies
            // metadata updates.
            log.warn("Ignoring the connection rate quota for {}: it is not an IP address", name);
        }
    }

    private void publish() {
        network.accept(
                new ConnectionLimits(
                        settings.connectionsMax(),
                        settings.perIpMax(),
                        settings.perIpMaxOverrides(),
                        settings.creationRateMax(),
                        rateMax,
                        rates,
                        settings.listeners()));
    }
}
