package dev.odradek.broker.plugin.kafka;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.plugin.PluginClass;
import org.apache.kafka.common.security.auth.KafkaPrincipalBuilder;
import org.junit.jupiter.api.Test;

class KafkaPrincipalsTest {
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
