package dev.odradek.compat.replacement;

import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.KafkaRelease;
import dev.odradek.compat.harness.Member;
import dev.odradek.compat.harness.Node.Kind;
import java.nio.file.Path;
import java.util.List;

/// A broker release that can run a node.
sealed interface Software {

    /// From "Java Version" in Kafka's operations guide, with a smaller heap. Compiling less saves
    /// most of the processor time of a short-lived node.
    List<String> JVM_OPTIONS =
            List.of(
                    "-Xmx512m",
                    "-Xms512m",
                    "-XX:MetaspaceSize=96m",
                    "-XX:+UseG1GC",
                    "-XX:MaxGCPauseMillis=20",
                    "-XX:InitiatingHeapOccupancyPercent=35",
                    "-XX:G1HeapRegionSize=16M",
                    "-XX:MinMetaspaceFreeRatio=50",
                    "-XX:MaxMetaspaceFreeRatio=80",
                    "-XX:+ExplicitGCInvokesConcurrent",
                    "-XX:TieredStopAtLevel=1");

    /// This build of Odradek, with the same JVM options as Kafka.
    Software THIS_BUILD = new Odradek(Home.checkout(), JVM_OPTIONS);

    /// Makes the member run this software from its next start on.
    void installOn(Member member);

    record Kafka(KafkaRelease release) implements Software {
        @Override
        public void installOn(Member member) {

            release.installOn(member.become(Kind.KAFKA).node()).kafkaJvmWithArchive(JVM_OPTIONS);
        }
    }

    /// @param home a checkout or an installation
    record Odradek(Path home, List<String> jvmOptions) implements Software {
        @Override
        public void installOn(Member member) {
            member.become(Kind.ODRADEK)
                    .node()
                    .odradekHome(home)
                    .environment("KAFKA_HEAP_OPTS", String.join(" ", jvmOptions));
        }
    }
}
