package dev.odradek.broker.health;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PublicSettingsTest {
    private static String shown(String line) {
        String[] parts = line.split("=", 2);
        return PublicSettings.line(parts[0], parts[1]);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "num.io.threads=8",
                "process.roles=broker,controller",
                "controller.quorum.voters=1@a:9093,2@b:9093",
                "listeners=PLAINTEXT://:9092,SASL_SSL://[::1]:9093",
                "log.dirs=/data/1,/data/2",
                "listener.name.a.ssl.keystore.location=/etc/a.p12",
                "principal.builder.class=com.example.Builder",
                "sasl.oauthbearer.jwks.endpoint.url=https://idp:8443"
            })
    void keepsHarmlessValues(String line) {
        assertThat(shown(line)).isEqualTo(line);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ssl.key.password=hush",
                "rsm.config.storage.url=https://hush",
                "plugin.pin=hush",
                "MIIEhush+Q==",
                "sasl.kerberos.kinit.cmd=/bin/hush",
                "sasl.oauthbearer.scope=hush",
                "num.io.threads=hush",
                "broker.rack=assl.key.password=hush",
                "listeners=SSL://u:hush@a:1",
                "sasl.oauthbearer.jwks.endpoint.url=https://idp/hush",
                "sasl.oauthbearer.jwks.endpoint.url=https://idp/a hush",
                "sasl.oauthbearer.jwks.endpoint.url=u:hush",
                "listener.name.a.oauthbearer.sasl.oauthbearer.token.endpoint.url=https://u:a/hush@idp"
            })
    void hidesEverythingElse(String line) {
        assertThat(shown(line)).contains("[hidden]").doesNotContain("hush");
    }
}
