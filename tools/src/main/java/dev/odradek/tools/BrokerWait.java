package dev.odradek.tools;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.common.KafkaException;

/// Waits until a cluster has enough live brokers, for `cub kafka-ready` in the container image.
public final class BrokerWait {
    private static final long RETRY_MS = 500;
    private static final int ATTEMPT_MS_MIN = 2_000;
    private static final String JAAS_PARSERS = ".*\\.security\\.(JaasConfig|provider\\.ConfigFile)";

    private BrokerWait() {}

    /// @param args the number of brokers, the timeout in seconds, the bootstrap servers, a
    ///   properties file and the security protocol. The last three may be empty
    public static void main(String[] args) throws InterruptedException {
        int expected = Integer.parseInt(args[0]);
        var timeout = Duration.ofSeconds(Long.parseLong(args[1]));
        try {
            await(expected, timeout, settings(args[2], args[3], args[4]));
        } catch (TimeoutException e) {
            fail(String.valueOf(e.getMessage()));
        }
    }

    /// @param settings those of an admin client
    static void await(int expected, Duration timeout, Properties settings)
            throws InterruptedException, TimeoutException {
        long deadlineNanos = System.nanoTime() + TimeUnit.NANOSECONDS.convert(timeout);
        String problem;
        do {
            long leftMs = TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime());
            var options =
                    new DescribeClusterOptions()
                            .timeoutMs(Math.clamp(leftMs, ATTEMPT_MS_MIN, Integer.MAX_VALUE));
            // Creating the client fails until the name of a starting container resolves.
            try (Admin admin = Admin.create(settings)) {
                int found = admin.describeCluster(options).nodes().get().size();
                if (found >= expected) {
                    return;
                }
                problem = "found " + found;
            } catch (ExecutionException | KafkaException e) {
                problem = reason(Objects.requireNonNullElse(e.getCause(), e));
            }
            Thread.sleep(RETRY_MS);
        } while (System.nanoTime() - deadlineNanos < 0);
        throw new TimeoutException(
                "Expected %d brokers within %d s: %s"
                        .formatted(expected, timeout.toSeconds(), problem));
    }

    /// The JAAS parsers quote the unexpected word, which may be the rest of a password.
    private static String reason(Throwable thrown) {
        boolean isFromJaasParser =
                Stream.iterate(thrown, Objects::nonNull, Throwable::getCause)
                        .flatMap(cause -> Stream.of(cause.getStackTrace()))
                        .anyMatch(frame -> frame.getClassName().matches(JAAS_PARSERS));
        return isFromJaasParser
                ? "the JAAS configuration cannot be read; check its syntax and its quotes"
                : String.valueOf(thrown.getMessage());
    }

    private static Properties settings(String servers, String file, String protocol) {
        var settings = new Properties();
        if (!file.isEmpty()) {
            try (InputStream in = Files.newInputStream(Path.of(file))) {
                settings.load(in);
            } catch (IOException e) {
                fail("Cannot read " + file + ": " + e);
            }
        }
        if (!servers.isEmpty()) {
            settings.setProperty("bootstrap.servers", servers);
        }
        if (!protocol.isEmpty()) {
            settings.setProperty("security.protocol", protocol);
        }
        return settings;
    }

    @SuppressWarnings({"SystemOut", "SystemExitOutsideMain"}) // the result of a command
    private static void fail(String line) {
        System.err.println(line);
        System.exit(1);
    }
}
