package org.example;

import java.util.Map;
import org.apache.kafka.common.Cluster;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.server.quota.ClientQuotaCallback;
import org.apache.kafka.server.quota.ClientQuotaEntity;
import org.apache.kafka.server.quota.ClientQuotaType;
import org.jspecify.annotations.Nullable;

/// Limits the produce and fetch rates of each client whose ID starts with [#LIMITED].
public class HouseQuotas implements ClientQuotaCallback {
    public static final String LIMITED = "limited-";
    public static final int BYTES_PER_SECOND = 1_000;

    @Override
    public void configure(Map<String, ?> configs) {}

    @Override
    public Map<String, String> quotaMetricTags(
            ClientQuotaType type, KafkaPrincipal principal, String clientId) {
        return Map.of("client", String.valueOf(clientId));
    }

    @Override
    public @Nullable Double quotaLimit(ClientQuotaType type, Map<String, String> tags) {
        boolean isByteRate = type == ClientQuotaType.PRODUCE || type == ClientQuotaType.FETCH;
        return isByteRate && tags.getOrDefault("client", "").startsWith(LIMITED)
                ? Double.valueOf(BYTES_PER_SECOND)
                : null;
    }

    @Override
    public void updateQuota(ClientQuotaType type, ClientQuotaEntity entity, double value) {}

    @Override
    public void removeQuota(ClientQuotaType type, ClientQuotaEntity entity) {}

    @Override
    public boolean quotaResetRequired(ClientQuotaType type) {
        return false;
    }

    @Override
    @SuppressWarnings("removal")
    public boolean updateClusterMetadata(Cluster cluster) {
        return false;
    }

    @Override
    public void close() {}
}
