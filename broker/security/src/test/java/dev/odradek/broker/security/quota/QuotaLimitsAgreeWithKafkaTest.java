package dev.odradek.broker.security.quota;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.metrics.Quota;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.network.Session;
import org.apache.kafka.server.config.ClientQuotaManagerConfig;
import org.apache.kafka.server.quota.ClientQuotaEntity.ConfigEntity;
import org.apache.kafka.server.quota.ClientQuotaManager;
import org.apache.kafka.server.quota.QuotaType;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Checks that the quota that applies to a client, and the clients that share it, are the same as
/// in Apache Kafka while random quotas are set and removed.
class QuotaLimitsAgreeWithKafkaTest {
    private static final long SEED = Long.getLong("seed", 1);
    private static final int RUNS = 40;
    private static final int CHANGES = 25;

    private static final List<@Nullable String> USERS =
            Arrays.asList(TestQuotas.ANY, null, "alice", "bob");
    private static final List<@Nullable String> CLIENT_IDS =
            Arrays.asList(TestQuotas.ANY, null, "one", "two");

    private final Random random = new Random(SEED);
    private final TestQuotas quotas = new TestQuotas((_, _) -> {});

    @Test
    void quotaResolutionMatchesKafka() {
        for (int run = 0; run < RUNS; run++) {
            var kafka =
                    new ClientQuotaManager(
                            new ClientQuotaManagerConfig(11, 1),
                            new Metrics(),
                            QuotaType.PRODUCE,
                            Time.SYSTEM,
                            "");
            List<Runnable> removals = new ArrayList<>();
            for (int change = 0; change < CHANGES; change++) {
                change(kafka, removals);
                compare(kafka);
            }
            removals.forEach(Runnable::run);
            kafka.shutdown();
        }
    }

    private void change(ClientQuotaManager kafka, List<Runnable> removals) {
        String user = USERS.get(random.nextInt(USERS.size()));
        String clientId = CLIENT_IDS.get(random.nextInt(CLIENT_IDS.size()));
        if (TestQuotas.ANY.equals(user) && TestQuotas.ANY.equals(clientId)) {
            return;
        }
        if (random.nextInt(3) == 0) {
            quotas.remove(user, clientId, QuotaKind.PRODUCE);
            kafka.updateQuota(userEntity(user), clientEntity(clientId), Optional.empty());
        } else {
            int value = random.nextInt(1, 1_000_000);
            quotas.set(user, clientId, QuotaKind.PRODUCE, value);
            kafka.updateQuota(
                    userEntity(user), clientEntity(clientId), Optional.of(Quota.upperBound(value)));
            removals.add(() -> quotas.remove(user, clientId, QuotaKind.PRODUCE));
        }
    }

    private void compare(ClientQuotaManager kafka) {
        var ours = new QuotaLimits(QuotaKind.PRODUCE);
        quotas.image().clientQuotas().forEach(ours::set);
        for (String user : List.of("alice", "bob", "carol")) {
            for (String clientId : List.of("", "one", "two", "three")) {
                SharedQuota quota = ours.of(user, clientId);
                var principal = new KafkaPrincipal(KafkaPrincipal.USER_TYPE, user);
                double limit = kafka.quota(principal, clientId).bound();
                String description = "seed %d, user %s, client id %s, quotas %s";
                Object[] details = {SEED, user, clientId, quotas.image().clientQuotas()};
                assertThat(quota == null ? Long.MAX_VALUE : quota.perSecond())
                        .as(description, details)
                        .isEqualTo(limit);
                if (quota != null) {
                    var session = new Session(principal, InetAddress.getLoopbackAddress());
                    assertThat(Map.of("user", quota.user(), "client-id", quota.clientId()))
                            .as(description, details)
                            .isEqualTo(
                                    kafka.getOrCreateQuotaSensors(session, clientId).metricTags());
                }
            }
        }
    }

    private static Optional<ConfigEntity> userEntity(@Nullable String user) {
        if (TestQuotas.ANY.equals(user)) {
            return Optional.empty();
        }
        return Optional.of(
                user == null
                        ? ClientQuotaManager.DEFAULT_USER_ENTITY
                        : new ClientQuotaManager.UserEntity(user));
    }

    private static Optional<ConfigEntity> clientEntity(@Nullable String clientId) {
        if (TestQuotas.ANY.equals(clientId)) {
            return Optional.empty();
        }
        return Optional.of(
                clientId == null
                        ? ClientQuotaManager.DEFAULT_USER_CLIENT_ID
                        : new ClientQuotaManager.ClientIdEntity(clientId));
    }
}
