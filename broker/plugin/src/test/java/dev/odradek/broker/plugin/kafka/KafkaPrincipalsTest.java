package dev.odradek.broker.plugin.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.plugin.PluginClass;
import java.util.Map;
import org.apache.kafka.common.security.auth.AuthenticationContext;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.KafkaPrincipalBuilder;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.junit.jupiter.api.Test;

class KafkaPrincipalsTest {
    /// Every tenant has a user with the same name.
    private static final class Tenant extends KafkaPrincipal {
        private final String id;

        Tenant(String id) {
            super("User", "admin");
            this.id = id;
        }
    }

    public static final class Tenants implements KafkaPrincipalBuilder {
        @Override
        public KafkaPrincipal build(AuthenticationContext context) {
            return new Tenant(context.listenerName());
        }

        @Override
        public byte[] serialize(KafkaPrincipal principal) {
            return ((Tenant) principal).id.getBytes(UTF_8);
        }

        @Override
        public KafkaPrincipal deserialize(byte[] bytes) {
            return new Tenant(new String(bytes, UTF_8));
        }
    }

    @Test
    void fingerprintDistinguishesPrincipalsWithTheSameName() {
        assertThat(fingerprint("a")).isEqualTo(fingerprint("a")).isNotEqualTo(fingerprint("b"));
    }

    private static String fingerprint(String tenant) {
        var named = new PluginClass("principal.builder.class", Tenants.class.getName());
        var principals =
                new KafkaPrincipals(
                        Plugin.create(named, KafkaPrincipalBuilder.class, Map.of()),
                        SecurityProtocol.PLAINTEXT);
        return principals.deserialize(tenant.getBytes(UTF_8)).principal().fingerprint();
    }

    /// Builders compiled against Kafka 2.7 or earlier have no serialization methods. The interface
    /// stands in for such a class.
    @Test
    void rejectsBuilderWithoutPrincipalSerde() {
        var named = new PluginClass("principal.builder.class", "com.example.Builder");

        assertThatThrownBy(() -> KafkaPrincipals.check(named, KafkaPrincipalBuilder.class))
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageStartingWith(
                        "Invalid value com.example.Builder for configuration principal.builder.class:"
                                + " must implement")
                .hasMessageContaining("KafkaPrincipalSerde");
    }
}
