package dev.odradek.broker.security.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.List;
import java.util.Random;
import org.apache.kafka.common.security.ssl.SslPrincipalMapper;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Compares principal mapping with Kafka's own mapper.
class PrincipalMappingTest {
    private static final List<String> SUBJECTS =
            List.of(
                    "CN=Duke,OU=ServiceUsers,O=Org,C=US",
                    "CN=duke,OU=SME,O=mycp,L=Fulton,ST=MD,C=US",
                    "CN=a\\,b/c,O=x",
                    "OU=JavaSoft,O=Sun Microsystems",
                    "");

    private static final List<String> RULE_FRAGMENTS =
            List.of(
                    "DEFAULT",
                    "RULE:",
                    "^CN=(.*?),OU=ServiceUsers.*$",
                    ".*",
                    "CN=(.*?),O=(.*)",
                    "/",
                    "/",
                    "/",
                    "\\/",
                    "$1",
                    "$2",
                    "$1@$3",
                    "$12",
                    "L",
                    "U",
                    ",",
                    ", ",
                    " ",
                    "x",
                    "\\",
                    "^.*[Cc][Nn]=([a-zA-Z0-9.]*).*$",
                    "$0",
                    "\\,");

    /// Returns Kafka's principal name, or null if Kafka produces none and closes the connection.
    private static @Nullable String kafkaPrincipalName(String rules, String subject) {
        try {
            return SslPrincipalMapper.fromRules(rules).getName(subject);
        } catch (IOException | IllegalArgumentException | IndexOutOfBoundsException _) {
            return null;
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "DEFAULT",
                "RULE:^CN=(.*?),OU=ServiceUsers.*$/$1/,DEFAULT",
                "RULE:^CN=(.*?),OU=ServiceUsers.*$/$1/L,RULE:^CN=(.*?),OU=(.*?),O=(.*?),L=(.*?),ST=(.*?),C=(.*?)$/$1@$2/L,DEFAULT",
                "RULE:^.*[Cc][Nn]=([a-zA-Z0-9.]*).*$/$1/U",
                "RULE:^CN=(.*?),OU=ServiceUsers.*$/$1@$4/ , DEFAULT",
                "RULE:.*/x/",
                ",,DEFAULT,",
            })
    void principalNamesMatchKafka(String rules) {
        var mapping = new PrincipalMapping(rules);
        for (String subject : SUBJECTS) {
            assertThat(mapping.name(subject))
                    .as(subject)
                    .isEqualTo(kafkaPrincipalName(rules, subject));
        }
    }

    @Test
    void randomRulesAreAppliedAndRejectedLikeKafka() {
        long seed = Long.getLong("seed", 42);
        var random = new Random(seed);
        int named = 0;
        for (int i = 0; i < 20_000; i++) {
            var text = new StringBuilder(random.nextBoolean() ? "RULE:" : "");
            for (int n = random.nextInt(9); n >= 0; n--) {
                text.append(RULE_FRAGMENTS.get(random.nextInt(RULE_FRAGMENTS.size())));
            }
            String rules = text.toString();
            PrincipalMapping mapping = accepted(rules);
            assertThat(mapping != null)
                    .as("seed %d: %s", seed, rules)
                    .isEqualTo(kafkaAccepts(rules));
            for (String subject : SUBJECTS) {
                String name = mapping == null ? null : kafkaPrincipalName(rules, subject);
                // Kafka throws for some references to nonexistent groups.
                if (mapping != null && name != null) {
                    named++;
                    assertThat(mapping.name(subject))
                            .as("seed %d: %s for %s", seed, rules, subject)
                            .isEqualTo(name);
                }
            }
        }
        assertThat(named).isGreaterThan(200);
    }

    private static @Nullable PrincipalMapping accepted(String rules) {
        try {
            return new PrincipalMapping(rules);
        } catch (IllegalArgumentException _) {
            return null;
        }
    }

    private static boolean kafkaAccepts(String rules) {
        try {
            SslPrincipalMapper.fromRules(rules);
            return true;
        } catch (IllegalArgumentException _) {
            return false;
        }
    }

    @Test
    void errorNamesInvalidRule() {
        assertThatThrownBy(() -> new PrincipalMapping("DEFAULT,RULE:^CN=(.*)$/$1"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("invalid rule at \"RULE:^CN=(.*)$/$1\"");
        assertThatThrownBy(() -> new PrincipalMapping("RULE:((/x/"))
                .hasMessageContaining("Unclosed group");
    }
}
