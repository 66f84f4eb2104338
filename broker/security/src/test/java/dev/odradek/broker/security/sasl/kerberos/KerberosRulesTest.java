package dev.odradek.broker.security.sasl.kerberos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.List;
import org.apache.kafka.common.security.kerberos.KerberosName;
import org.apache.kafka.common.security.kerberos.KerberosShortNamer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Compares the short names that the rules produce with those of Apache Kafka.
class KerberosRulesTest {
    private static final String REALM = "HOME";
    private static final List<String> PRINCIPALS =
            List.of(
                    "alice@HOME",
                    "Alice.Smith@HOME",
                    "alice@AWAY",
                    "kafka/host1.example.com@HOME",
                    "kafka/host1.example.com@AWAY",
                    "App-ops-App@AWAY",
                    "a/b/c@HOME",
                    "/@HOME",
                    "@",
                    "alice",
                    "kafka/host");

    /// Rules are separated by semicolons, which none of these rules contains.
    @ParameterizedTest
    @ValueSource(
            strings = {
                "DEFAULT",
                "RULE:[1:$1]",
                "RULE:[1:$1@$0](.*@AWAY)s/@.*//;DEFAULT",
                "RULE:[1:$1@$0]",
                "RULE:[2:$1];DEFAULT",
                "RULE:[2:$1.$2](kafka\\..*)s/\\..*/-broker/U;RULE:[1:$1]/L",
                "RULE:[1:App$1](App.*)s/App//g",
                "RULE:[1:$1]s/App//g/L;RULE:[2:$2]s/([^.]*).*/$1/",
                "RULE:[1:$1]s/App//",
                "RULE:[3:$1];RULE:[0:nobody];RULE:[1:]",
                "RULE:[1:plain]U",
                "RULE:[1:$1@$0](alice@HOME)s/.*/root/L"
            })
    void shortNamesMatchKafka(String rules) {
        List<String> texts = List.of(rules.split(";"));
        var ours = new KerberosRules(texts, REALM);
        var kafkaNamer = KerberosShortNamer.fromUnparsedRules(REALM, texts);

        for (String principal : PRINCIPALS) {
            assertThat(ours.name(principal)).as(principal).isEqualTo(name(kafkaNamer, principal));
        }
        assertThat(PRINCIPALS.stream().filter(each -> ours.name(each) != null).count())
                .as("principals that have a short name (one needs no rule)")
                .isGreaterThan(1);
    }

    private static @Nullable String name(KerberosShortNamer kafkaNamer, String principal) {
        try {
            return kafkaNamer.shortName(KerberosName.parse(principal));
        } catch (IOException | IllegalArgumentException _) {
            return null;
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "default",
                "DEFAULT ",
                "RULE:",
                "RULE:[1:$1",
                "RULE:[x:$1]",
                "RULE:[1:$1](a",
                "RULE:[1:$1](a(b))",
                "RULE:[1:$1]s/a/b",
                "RULE:[1:$1]s/a/b/LU",
                "RULE:[1:$1]x",
                "RULE:[1:$1](*)"
            })
    void rejectsRulesThatKafkaRejects(String rule) {
        assertThatThrownBy(() -> KerberosShortNamer.fromUnparsedRules(REALM, List.of(rule)))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> new KerberosRules(List.of(rule), REALM))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("the rule " + rule)
                .hasMessageContaining("of the form RULE:[2:$1@$0]");
    }

    /// Kafka detects these errors only when a client authenticates.
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    RULE:[1:$2]            | contains a reference other than $0 (the realm) and its 1 components
                    RULE:[1:$x]            | contains a reference other than $0
                    RULE:[1:$1]s/(a)/$2/   | has an invalid replacement "$2": No group 2
                    """)
    void rejectsRuleThatCanNeverApply(String rule, String reason) {
        assertThatThrownBy(() -> new KerberosRules(List.of(rule), REALM))
                .hasMessageContaining(reason);
    }

    @Test
    void onlyExplicitRulesApplyWithoutDefaultRealm() {
        assertThat(new KerberosRules(List.of("DEFAULT"), "").name("alice@HOME")).isNull();
    }
}
