package dev.odradek.broker.security.quota;

import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.QuotaEntity;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The configured quotas of one kind. Resolves which quota applies to a client, and which clients
/// share it. Source: Kafka 4.3.1 ClientQuotaManager.
final class QuotaLimits {
    /// How a quota entity specifies its user or client ID.
    private enum EntityMatch {
        BY_NAME,
        AS_DEFAULT,
        UNSPECIFIED
    }

    /// Entity forms in order of precedence. The first that has a quota applies.
    private static final List<Rule> PRECEDENCE =
            List.of(
                    new Rule(EntityMatch.BY_NAME, EntityMatch.BY_NAME),
                    new Rule(EntityMatch.BY_NAME, EntityMatch.AS_DEFAULT),
                    new Rule(EntityMatch.BY_NAME, EntityMatch.UNSPECIFIED),
                    new Rule(EntityMatch.AS_DEFAULT, EntityMatch.BY_NAME),
                    new Rule(EntityMatch.AS_DEFAULT, EntityMatch.AS_DEFAULT),
                    new Rule(EntityMatch.AS_DEFAULT, EntityMatch.UNSPECIFIED),
                    new Rule(EntityMatch.UNSPECIFIED, EntityMatch.BY_NAME),
                    new Rule(EntityMatch.UNSPECIFIED, EntityMatch.AS_DEFAULT));

    private record Rule(EntityMatch user, EntityMatch clientId) {
        QuotaEntity entity(String userName, String id) {
            List<QuotaEntity.Part> parts = new ArrayList<>();
            add(parts, QuotaEntity.USER, user, userName);
            add(parts, QuotaEntity.CLIENT_ID, clientId, id);
            return new QuotaEntity(parts);
        }

        private static void add(
                List<QuotaEntity.Part> parts, String type, EntityMatch match, String name) {
            if (match != EntityMatch.UNSPECIFIED) {
                parts.add(new QuotaEntity.Part(type, match == EntityMatch.BY_NAME ? name : null));
            }
        }
    }

    private final QuotaKind kind;
    private final Map<QuotaEntity, Double> perSecond = new HashMap<>();

    QuotaLimits(QuotaKind kind, ClusterImage image) {
        this.kind = kind;
        image.clientQuotas()
                .forEach((entity, quotas) -> {
                    Double limit = quotas.get(kind.key());
                    if (limit != null) {
                        perSecond.put(entity, limit);
                    }
                });
    }

    /// Whether no quota of this kind is configured.
    boolean isEmpty() {
        return perSecond.isEmpty();
    }

    /// Returns the quota that applies to a client, or null if there is none. A client with an empty
    /// client ID is subject only to user quotas.
    @Nullable SharedQuota of(String user, String clientId) {
        for (Rule rule : PRECEDENCE) {
            if (clientId.isEmpty() && rule.clientId() != EntityMatch.UNSPECIFIED) {
                continue;
            }
            Double limit = perSecond.get(rule.entity(user, clientId));
            if (limit != null) {
                return new SharedQuota(
                        kind,
                        rule.user() == EntityMatch.UNSPECIFIED ? "" : user,
                        rule.clientId() == EntityMatch.UNSPECIFIED ? "" : clientId,
                        limit);
            }
        }
        return null;
    }
}
