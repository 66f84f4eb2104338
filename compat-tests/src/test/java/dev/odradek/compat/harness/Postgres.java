package dev.odradek.compat.harness;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// A PostgreSQL server on the loopback interface, with logical replication. It trusts the user
/// `debezium`, whose database is `shop`.
public final class Postgres implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final int port = Ports.free();
    private final Path directory;
    private final Child server;

    private Postgres(Path directory) {
        this.directory = directory;
        succeed(
                asServerUser(
                        "initdb",
                        "--no-sync",
                        "--username=debezium",
                        "--encoding=UTF8",
                        "--locale=C",
                        "data"));
        this.server =
                Child.start(
                        directory,
                        "postgres",
                        Map.of("PGDATA", "data"),
                        asServerUser(
                                "postgres",
                                "--port=" + port,
                                "--listen_addresses=127.0.0.1",
                                "--unix_socket_directories=",
                                "--wal_level=logical"));
    }

    /// Starts a server with an empty database. Skips the test if PostgreSQL is not installed.
    ///
    /// @param name the name of its directory; files from an earlier run are deleted
    public static Postgres start(String name) {
        Path directory = Home.work().resolve(name);
        Folders.deleteTree(directory);
        var postgres = new Postgres(directory);
        try {
            Await.within(TIMEOUT)
                    .showing(postgres.server::printed)
                    .until(
                            "PostgreSQL to start",
                            () -> postgres.server.err().contains("ready to accept connections"));
            postgres.succeed(postgres.psql("postgres", "CREATE DATABASE shop"));
            return postgres;
        } catch (AssertionError e) {
            postgres.close();
            throw e;
        }
    }

    public int port() {
        return port;
    }

    /// Runs statements, and returns the rows of their results.
    public List<String> run(String sql) {
        return succeed(psql("shop", sql)).lines().toList();
    }

    /// Starts a statement without waiting for it.
    public Child launch(String sql) {
        return Child.start(directory, "statement", Map.of(), psql("shop", sql));
    }

    private List<String> psql(String database, String sql) {
        return List.of(
                CondaTools.SERVERS.find("psql"),
                "--no-psqlrc",
                "--quiet",
                "--tuples-only",
                "--no-align",
                "--command=" + sql,
                "postgresql://debezium@127.0.0.1:%d/%s".formatted(port, database));
    }

    /// PostgreSQL refuses to run as root.
    private List<String> asServerUser(String program, String... arguments) {
        String file = CondaTools.SERVERS.find(program);
        var command = new ArrayList<>(Namespaces.withoutRoot(directory));
        command.add(file);
        command.addAll(List.of(arguments));
        return command;
    }

    private String succeed(List<String> command) {
        Child.Ended ended = Child.run(directory, Map.of(), command);
        assertThat(ended.status()).as("%s: %s", command, ended.lines()).isZero();
        return ended.out();
    }

    /// SIGQUIT ends all processes of the server at once. SIGKILL would leak shared memory.
    @Override
    public void close() {
        try (server) {
            if (server.isAlive()) {
                server.signal("QUIT");
                server.awaitExit(TIMEOUT);
            }
        }
    }
}
