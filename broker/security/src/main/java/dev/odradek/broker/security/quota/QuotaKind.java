package dev.odradek.broker.security.quota;

import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.table.EntityQuotaSettings;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.ProduceRequest;
import dev.odradek.wire.message.ShareFetchRequest;
import java.util.List;

/// The resource that a quota limits.
public enum QuotaKind {
    /// Bytes of produce requests.
    PRODUCE(EntityQuotaSettings.PRODUCER_BYTE_RATE),
    /// Bytes of fetched records.
    FETCH(EntityQuotaSettings.CONSUMER_BYTE_RATE),
    /// Time in handlers, in percent of one thread.
    REQUEST(EntityQuotaSettings.REQUEST_PERCENTAGE),
    /// Partitions created and deleted.
    MUTATION(EntityQuotaSettings.CONTROLLER_MUTATION_RATE);

    private final String key;

    QuotaKind(Setting<?> setting) {
        this.key = setting.name();
    }

    /// The quota's key in the cluster metadata.
    public String key() {
        return key;
    }

    /// Returns the kinds toward which a request counts on the broker that receives it.
    static List<QuotaKind> chargedFor(Message request) {
        if (request instanceof FetchRequest || request instanceof ShareFetchRequest) {
            return List.of(REQUEST, FETCH);
        }
        return request instanceof ProduceRequest ? List.of(REQUEST, PRODUCE) : List.of(REQUEST);
    }
}
