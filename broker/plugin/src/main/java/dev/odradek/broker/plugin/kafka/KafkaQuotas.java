package dev.odradek.broker.plugin.kafka;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.dispatch.PrincipalBuilder;
import dev.odradek.broker.security.quota.QuotaCallbackPlugin;
import dev.odradek.broker.security.quota.QuotaKind;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ImageDelta;
import dev.odradek.metadata.QuotaEntity;
import dev.odradek.wire.Principal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.server.quota.ClientQuotaCallback;
import org.apache.kafka.server.quota.ClientQuotaEntity;
import org.apache.kafka.server.quota.ClientQuotaEntity.ConfigEntity;
import org.apache.kafka.server.quota.ClientQuotaEntity.ConfigEntityType;
import org.apache.kafka.server.quota.ClientQuotaType;
import org.jspecify.annotations.Nullable;

/// Queries a custom ClientQuotaCallback, and gives it the same notifications as Kafka does. Source:
/// Kafka 4.3.1 ClientQuotaManager, DynamicTopicClusterQuotaPublisher.
final class KafkaQuotas implements QuotaCallbackPlugin {
    private final Plugin<ClientQuotaCallback> plugin;
    private final String clusterId;
    private final String listener;

    KafkaQuotas(Plugin<ClientQuotaCallback> plugin, BrokerConfig config, String clusterId) {
        this.plugin = plugin;
        this.clusterId = clusterId;
        this.listener = config.listeners().interBroker();
    }

    private static ClientQuotaType type(QuotaKind kind) {
        return switch (kind) {
            case PRODUCE -> ClientQuotaType.PRODUCE;
            case FETCH -> ClientQuotaType.FETCH;
            case REQUEST -> ClientQuotaType.REQUEST;
            case MUTATION -> ClientQuotaType.CONTROLLER_MUTATION;
        };
    }

    @Override
    public @Nullable Map<QuotaKind, Limit> limits(
            Principal principal,
            PrincipalBuilder.@Nullable CustomPrincipal built,
            String clientId) {
        KafkaPrincipal known = KafkaPrincipals.of(built, principal);
        Map<QuotaKind, Limit> limits = new EnumMap<>(QuotaKind.class);
        try {
            for (QuotaKind kind : QuotaKind.values()) {
                plugin.call(callback -> limit(callback, type(kind), known, clientId))
                        .ifPresent(limit -> limits.put(kind, limit));
            }
        } catch (RuntimeException | Error e) {
            plugin.logFailure(
                    "the quota lookup for " + known, "the previous quotas stay in effect", e);
            return null;
        }
        return limits;
    }

    private static Optional<Limit> limit(
            ClientQuotaCallback callback,
            ClientQuotaType type,
            KafkaPrincipal principal,
            String clientId) {
        // The result is ignored, because the limit is queried on every call anyway.
        var _ = callback.quotaResetRequired(type);
        Map<String, String> tags = callback.quotaMetricTags(type, principal, clientId);
        Double perSecond = callback.quotaLimit(type, tags);
        return Optional.ofNullable(perSecond).map(found -> new Limit(Map.copyOf(tags), found));
    }

    @Override
    @SuppressWarnings("removal") // Callbacks still rely on updateClusterMetadata.
    public boolean onImage(ImageDelta delta, ClusterImage image) {
        try {
            return plugin.call(callback -> {
                delta.clientQuotas()
                        .forEach((entity, now) -> {
                            Map<String, Double> before = delta.before().clientQuotas().get(entity);
                            notifyQuotaChanges(
                                    callback,
                                    entity,
                                    before == null ? Map.of() : before,
                                    now.isEmpty() ? Map.of() : now.get());
                        });
                boolean followsCluster =
                        (!delta.topics().isEmpty() || !delta.brokers().isEmpty())
                                && callback.updateClusterMetadata(
                                        Clusters.of(clusterId, listener, image));
                return followsCluster || !delta.clientQuotas().isEmpty();
            });
        } catch (RuntimeException | LinkageError e) {
            plugin.logFailure("a metadata update", "it keeps using outdated metadata", e);
            return true;
        }
    }

    private static void notifyQuotaChanges(
            ClientQuotaCallback callback,
            QuotaEntity entity,
            Map<String, Double> before,
            Map<String, Double> now) {
        if (entity.has(QuotaEntity.IP)) {
            return;
        }
        var quotaEntity = new Entity(entity.parts().stream().<ConfigEntity>map(Part::new).toList());
        for (QuotaKind kind : QuotaKind.values()) {
            Double value = now.get(kind.key());
            if (value != null && !value.equals(before.get(kind.key()))) {
                callback.updateQuota(type(kind), quotaEntity, value);
            } else if (value == null && before.containsKey(kind.key())) {
                callback.removeQuota(type(kind), quotaEntity);
            }
        }
    }

    /// The entity that a quota applies to, with the user first, as in Kafka.
    private record Entity(List<ConfigEntity> configEntities) implements ClientQuotaEntity {
        Entity {
            var sorted = new ArrayList<>(configEntities);
            sorted.sort(Comparator.comparing(part -> rank(part.entityType())));
            configEntities = List.copyOf(sorted);
        }

        private static int rank(ConfigEntityType type) {
            return type == ConfigEntityType.USER || type == ConfigEntityType.DEFAULT_USER ? 0 : 1;
        }
    }

    private record Part(QuotaEntity.Part part) implements ConfigEntity {
        @Override
        public String name() {
            String name = part.name();
            return name == null ? "" : name;
        }

        @Override
        public ConfigEntityType entityType() {
            boolean isDefault = part.name() == null;
            return part.type().equals(QuotaEntity.USER)
                    ? isDefault ? ConfigEntityType.DEFAULT_USER : ConfigEntityType.USER
                    : isDefault ? ConfigEntityType.DEFAULT_CLIENT_ID : ConfigEntityType.CLIENT_ID;
        }
    }
}
