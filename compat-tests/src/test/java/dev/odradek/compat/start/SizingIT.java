package dev.odradek.compat.start;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Child;
import dev.odradek.compat.harness.Home;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The scripts select the garbage collector by heap size and processor count. The tests simulate a
/// machine with 16 processors and 64 GiB.
class SizingIT {
    private static final String SCRIPT =
            """
            bin=$1 root=$2
            shift 2
            . "$bin/odradek-common.sh"; . "$bin/odradek-options.sh"; . "$bin/odradek-sizing.sh"
            system_root=$root
            odradek_user_options "$@"
            odradek_count_processors
            """;

    @TempDir private Path root = Path.of("");

    @BeforeEach
    void describeTheMachine() throws IOException {
        write("proc/self/status", "Cpus_allowed:\tff\nCpus_allowed_list:\t0-7,9,16-22\n");
        write("proc/meminfo", "MemTotal:       67108864 kB\n");
    }

    @ParameterizedTest
    @CsvSource(
            textBlock =
                    """
                    -Xmx1g,                                16 1024 -XX:+UseSerialGC -XX:MaxNewSize=64m
                    -Xmx1g -Xmx6G,                         16 6144 -XX:+UseG1GC
                    -XX:MaxHeapSize=2147483648,            16 2048 -XX:+UseG1GC
                    -Xmx6g -XX:ActiveProcessorCount=2,     2 6144 -XX:+UseSerialGC -XX:MaxNewSize=24m
                    -Xmx6g -XX:-UseG1GC,                   16 6144 -XX:+UseSerialGC
                    -Xms1g,                                16 16384 -XX:+UseG1GC
                    -XX:MaxRAM=2g -XX:MaxRAMPercentage=50, 16 1024 -XX:+UseSerialGC
                    -Xmx48m,                               16 48 -XX:+UseSerialGC -XX:MetaspaceSize
                    """)
    void honorsJvmOptions(String options, String expected) {
        assertThat(sizing(options)).startsWith(expected);
    }

    @ParameterizedTest
    @CsvSource({"always [madvise] never, true", "always madvise [never], false"})
    void asksForHugePagesOnlyIfTheKernelWaitsForThat(String modes, boolean asks)
            throws IOException {
        write("sys/kernel/mm/transparent_hugepage/enabled", modes + "\n");

        assertThat(sizing("-Xmx1g").contains("-XX:+UseTransparentHugePages")).isEqualTo(asks);
    }

    @Test
    void honorsCgroupV2LimitsAtAnyLevel() throws IOException {
        write("proc/self/cgroup", "0::/kafka.slice/node.service\n");
        write("sys/fs/cgroup/kafka.slice/node.service/cpu.max", "max 100000\n");
        write("sys/fs/cgroup/kafka.slice/node.service/memory.max", "max\n");
        write("sys/fs/cgroup/kafka.slice/cpu.max", "250000 100000\n");
        write("sys/fs/cgroup/memory.max", "2147483648\n");

        assertThat(sizing("-XX:MaxRAMPercentage=75.0")).startsWith("3 1536 -XX:+UseG1GC");
        assertThat(sizing("-XX:-UseContainerSupport")).startsWith("16 16384 ");
    }

    @Test
    void honorsCgroupV1Limits() throws IOException {
        write("proc/self/cgroup", "4:cpu,cpuacct:/docker/1\n3:memory:/docker/1\n");
        write("sys/fs/cgroup/cpu/cpu.cfs_quota_us", "200000\n");
        write("sys/fs/cgroup/cpu/cpu.cfs_period_us", "100000\n");
        write("sys/fs/cgroup/memory/docker/memory.limit_in_bytes", "9223372036854771712\n");
        write("sys/fs/cgroup/memory/memory.limit_in_bytes", "8589934592\n");

        assertThat(sizing("-XX:MaxRAMPercentage=50")).startsWith("2 4096 -XX:+UseSerialGC");
    }

    @ParameterizedTest
    @CsvSource({
        "64, 65536, 4096, 2048, G1",
        "8, 65536, 2048, 1024, G1",
        "64, 6144, 1536, 768, G1",
        "4, 65536, 1024, 512, Serial",
        "64, 2048, 1024, 512, Serial",
        "1, 1536, 768, 512, Serial",
        "1, 1024, 512, 512, Serial"
    })
    void derivesTheDefaultsFromTheContainer(
            int processors, long memoryMb, int heapMb, int directMb, String collector)
            throws IOException {
        write("proc/self/cgroup", "0::/\n");
        write("sys/fs/cgroup/memory.max", (memoryMb << 20) + "\n");

        String defaults =
                run(
                        "odradek_default_heap; odradek_select_collector $heap; echo $heap $collector",
                        "-XX:ActiveProcessorCount=" + processors);

        assertThat(defaults)
                .contains(
                        "-Xmx" + heapMb + "m",
                        "-XX:MaxDirectMemorySize=" + directMb + "m",
                        "-XX:+Use" + collector + "GC");
    }

    private String sizing(String options) {
        return run("odradek_select_collector; echo $processors $heap_mb $collector", options);
    }

    private String run(String commands, String options) {
        Child.Ended ended =
                Child.run(
                        root,
                        Map.of("OPTIONS", options),
                        List.of(
                                "bash",
                                "-c",
                                "set -- \"$@\" $OPTIONS\n" + SCRIPT + commands,
                                "bash",
                                Home.checkout().resolve("bin").toString(),
                                root.toString()));
        assertThat(ended.err()).isEmpty();
        return ended.out();
    }

    private void write(String name, String content) throws IOException {
        Path file = root.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, content);
    }
}
