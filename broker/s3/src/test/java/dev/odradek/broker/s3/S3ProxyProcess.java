package dev.odradek.broker.s3;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;

/// An S3 server on the loopback interface that verifies signatures and checksums. The build copies
/// its jar.
final class S3ProxyProcess implements AutoCloseable {
    private static final Pattern STARTED = Pattern.compile("Started .*\\{127\\.0\\.0\\.1:(\\d+)}");

    private final Process process;
    private final int port;

    /// @param directory receives a subdirectory for each bucket
    S3ProxyProcess(Path directory) throws Exception {
        Path properties = directory.resolve("s3proxy.properties");
        Files.writeString(
                properties,
                """
                s3proxy.endpoint=http://127.0.0.1:0
                s3proxy.authorization=aws-v2-or-v4
                s3proxy.identity=%s
                s3proxy.credential=%s
                jclouds.provider=filesystem-nio2
                jclouds.filesystem.basedir=%s
                """
                        .formatted(TestStores.ACCESS_KEY, TestStores.SECRET_KEY, directory));
        process =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-Xmx256m",
                                "-XX:+UseSerialGC",
                                "-XX:TieredStopAtLevel=1",
                                "-cp",
                                "target/s3proxy/s3proxy.jar",
                                "org.gaul.s3proxy.Main",
                                "--properties",
                                properties.toString())
                        .redirectErrorStream(true)
                        .start();
        var started = new CompletableFuture<Integer>();
        Thread.ofPlatform().daemon().start(() -> readOutput(started));
        try {
            port = started.get(2, TimeUnit.MINUTES);
        } catch (ExecutionException | TimeoutException e) {
            close();
            throw e;
        }
    }

    private void readOutput(CompletableFuture<Integer> started) {
        var output = new StringBuilder();
        try (BufferedReader lines = process.inputReader()) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                output.append(line).append('\n');
                STARTED.matcher(line)
                        .results()
                        .forEach(match -> started.complete(Integer.valueOf(match.group(1))));
            }
        } catch (IOException e) {
            output.append(e);
        }
        started.completeExceptionally(new IllegalStateException("s3proxy exited:\n" + output));
    }

    int port() {
        return port;
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
