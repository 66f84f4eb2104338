package dev.odradek.broker.security.quota;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.metadata.QuotaEntity;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// The configured quotas of one kind. Resolves which quota applies to a client, and which clients
/// share it. Source: Kafka 4.3.1 ClientQuotaManager.
@OwnedBy("the metadata queue for writes; any thread may read")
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
        Names names(String userName, String id) {
            return new Names(
                    user == EntityMatch.BY_NAME ? userName : "",
                    clientId == EntityMatch.BY_NAME ? id : "");
        }
    }

    /// A name is empty unless the rule matches by name.
    private record Names(String user, String clientId) {}

    private final QuotaKind kind;

    /// For each rule of [#PRECEDENCE], the limits per second.
    private final List<Map<Names, Double>> limits =
            PRECEDENCE.stream().<Map<Names, Double>>map(_ -> new ConcurrentHashMap<>()).toList();

    QuotaLimits(QuotaKind kind) {
        this.kind = kind;
    }

    /// Replaces the quota of an entity, unless that is an IP address.
    ///
    /// @param quotas all quotas of the entity, by key
    /// @return whether a quota was removed
    boolean set(QuotaEntity entity, Map<String, Double> quotas) {
        String user = name(entity, QuotaEntity.USER);
        String clientId = name(entity, QuotaEntity.CLIENT_ID);
        int index =
                PRECEDENCE.indexOf(
                        new Rule(
                                match(entity, QuotaEntity.USER),
                                match(entity, QuotaEntity.CLIENT_ID)));
        if (index < 0) {
            return false;
        }
        if (quotas.get(kind.key()) instanceof Double limit) {
            limits.get(index).put(new Names(user, clientId), limit);
            return false;
        }
        return limits.get(index).remove(new Names(user, clientId)) != null;
    }

    private static EntityMatch match(QuotaEntity entity, String type) {
        if (entity.parts().contains(new QuotaEntity.Part(type, null))) {
            return EntityMatch.AS_DEFAULT;
        }
        return entity.has(type) ? EntityMatch.BY_NAME : EntityMatch.UNSPECIFIED;
    }

    private static String name(QuotaEntity entity, String type) {
        for (QuotaEntity.Part part : entity.parts()) {
            if (part.type().equals(type) && part.name() instanceof String name) {
                return name;
            }
        }
        return "";
    }

    /// Whether no quota of this kind is configured.
    boolean isEmpty() {
        return limits.stream().allMatch(Map::isEmpty);
    }

    /// Returns the quota that applies to a client, or null if there is none. A client with an empty
    /// client ID is subject only to user quotas.
    @Nullable SharedQuota of(String user, String clientId) {
        for (int i = 0; i < PRECEDENCE.size(); i++) {
            Rule rule = PRECEDENCE.get(i);
            Map<Names, Double> perSecond = limits.get(i);
            if (perSecond.isEmpty()
                    || (clientId.isEmpty() && rule.clientId() != EntityMatch.UNSPECIFIED)) {
                continue;
            }
            Double limit = perSecond.get(rule.names(user, clientId));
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
