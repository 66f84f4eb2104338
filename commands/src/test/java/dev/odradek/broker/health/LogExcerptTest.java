package dev.odradek.broker.health;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LogExcerptTest {
    private static final String HEADER = "[2027-01-09 10:00:00,000] WARN ";
    private static final String OWN = " (dev.odradek.broker.Main)\n";

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Changed orders-0: leader=1, isr=[1, 2] (state.change.logger)\n",
                "Updated configs: retention.ms=5, ssl.key.password=[hidden], num.io.threads=2"
                        + OWN,
                "Changed: [{\"retention.ms\":\"5\"},{\"value\":\"8\"}]" + OWN,
                "Listening on PLAINTEXT://a:9092, SSL://a:9093" + OWN,
                "Failed to write: java.io.IOException: No space left on device" + OWN,
                "Unexpected error"
                        + OWN
                        + """
                        java.lang.IllegalStateException: offset 5 is beyond the end
                        \tat dev.odradek.log.A.lambda$read$0(A.java:1)
                        \tat java.base/java.lang.Thread.run(Thread.java:1474)
                        \t... 3 more
                        """
            })
    void keepsOwnMessages(String entry) {
        assertThat(LogExcerpt.of(HEADER + entry)).isEqualTo(HEADER + entry);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Logging in with hush (com.example.Plugin)\n",
                "Values:\n\tpin = hush\n (com.example.Plugin)\n",
                "The plug-in says hush (dev.odradek.broker.plugin.kafka.Policies)\n",
                "Failed to read https://idp/hush?key=hush" + OWN,
                "Failed to start: java.lang.RuntimeException: hush is wrong" + OWN,
                "Invalid value a hush for configuration broker.rack: too long" + OWN,
                "Options: -Xmx1g -Dpin=a hush" + OWN,
                "Changed: [{\"name\":\"sasl.kerberos.kinit.cmd\",\"value\":\"a \\\" hush\"}]" + OWN,
                "Changed: {\"sasl.kerberos.kinit.cmd\":\"hush\"}" + OWN,
                "Environment: PIN=hush" + OWN,
                "Module required password=\"a hush\";" + OWN,
                "Set sasl.kerberos.kinit.cmd=/bin/login hush" + OWN,
                "Failed" + OWN + "A line from a script: hush\n",
                "An entry that is still being written: https://u:hush"
            })
    void hidesWhatIsNotKnownToBeHarmless(String entry) {
        assertThat(LogExcerpt.of(HEADER + entry)).startsWith(HEADER).doesNotContain("hush");
    }

    @Test
    void keepsOnlyTheClassesAndFramesOfAnExceptionFromAPlugin() {
        String entry = HEADER + "Failed" + OWN + "java.io.IOException";
        String frame = "\n\tat com.example.Plugin.start(Plugin.java:1)\n";

        assertThat(LogExcerpt.of(entry + ": hush\nhush" + frame)).isEqualTo(entry + frame);
    }

    @Test
    void leavesOutTheEndOfAnEarlierEntry() {
        assertThat(LogExcerpt.of("hush@idp" + OWN + HEADER + "Started" + OWN))
                .contains("left out", "Started")
                .doesNotContain("hush");
    }
}
