package dev.odradek.broker.plugin.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.file.QuickStart;
import dev.odradek.broker.dispatch.PrincipalBuilder;
import dev.odradek.broker.plugin.PluginClass;
import dev.odradek.broker.security.quota.QuotaKind;
import dev.odradek.wire.Principal;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.server.quota.ClientQuotaCallback;
import org.apache.kafka.server.quota.ClientQuotaEntity;
import org.apache.kafka.server.quota.ClientQuotaType;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class KafkaQuotasTest {
    private static final Principal ALICE = new Principal("User", "alice");

    /// Applies a produce quota per principal class, and throws for the user bob.
    public static final class ByClass implements ClientQuotaCallback {
        @Override
        public Map<String, String> quotaMetricTags(
                ClientQuotaType type, KafkaPrincipal principal, String clientId) {
            if (principal.getName().equals("bob")) {
                throw new AssertionError("injected failure for bob");
            }
            return Map.of("class", principal.getClass().getSimpleName());
        }

        @Override
        public @Nullable Double quotaLimit(ClientQuotaType type, Map<String, String> tags) {
            return type == ClientQuotaType.PRODUCE ? 5.0 : null;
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
        public void close() {}

        @Override
        public void configure(Map<String, ?> configs) {}
    }

    private static final class Resident extends KafkaPrincipal {
        Resident() {
            super("User", "alice");
        }
    }

    private final KafkaQuotas quotas =
            new KafkaQuotas(
                    Plugin.create(
                            new PluginClass("client.quota.callback.class", ByClass.class.getName()),
                            ClientQuotaCallback.class,
                            Map.of()),
                    BrokerConfig.of(QuickStart.properties(Path.of("data"), List.of())),
                    "cluster");

    @Test
    void callbackReceivesCustomPrincipal() {
        var built = new PrincipalBuilder.CustomPrincipal(ALICE, new Resident(), new byte[0]);
        var limits = quotas.limits(ALICE, built, "app");

        assertThat(limits).containsOnlyKeys(QuotaKind.PRODUCE);
        assertThat(String.valueOf(limits)).contains("class=Resident");
    }

    @Test
    void limitsAreUnknownWhenCallbackFails() {
        assertThat(quotas.limits(new Principal("User", "bob"), null, "app")).isNull();
    }
}
