package dev.odradek.compat.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// An MIT Kerberos KDC with its own realm, run as an unprivileged process on a free loopback port.
/// All its files are in the test's directory.
public final class Kdc implements AutoCloseable {
    private static final String REALM = "TEST.ODRADEK";
    private static final Path PROGRAMS = Path.of("/usr/sbin");
    private static final String READY = "commencing operation";

    private final Path folder;
    private final Child server;

    private Kdc(Path folder, int port) throws IOException {
        this.folder = folder;
        Files.writeString(configuration(), configuration(port));
        Files.writeString(
                folder.resolve("kdc.conf"),
                """
                [kdcdefaults]
                  kdc_listen = 127.0.0.1:%1$d
                  kdc_tcp_listen = 127.0.0.1:%1$d
                [realms]
                  %2$s = {
                    database_name = %3$s/principals
                    key_stash_file = %3$s/stash
                  }
                [logging]
                  kdc = FILE:/dev/stdout
                """
                        .formatted(port, REALM, folder));
        run("kdb5_util", "create", "-s", "-r", REALM, "-P", "test");
        server =
                Child.start(
                        folder,
                        "krb5kdc",
                        environment(),
                        List.of(program("krb5kdc"), "-n", "-r", REALM));
        server.awaitOutput(READY, out -> out.contains(READY), Duration.ofSeconds(20));
    }

    /// Starts a KDC, or skips the test if MIT Kerberos is not installed.
    ///
    /// @param name the name of the KDC's directory; files from an earlier run are deleted
    public static Kdc start(String name) {
        for (String program : List.of("krb5kdc", "kadmin.local")) {
            if (!Files.isExecutable(PROGRAMS.resolve(program))) {
                Requirement.missing(
                        program, "apt-get install krb5-kdc krb5-admin-server krb5-user");
            }
        }
        Path folder = Home.work().resolve(name);
        Folders.deleteTree(folder);
        try {
            Files.createDirectories(folder);
            return new Kdc(folder, Ports.free());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Returns the host name for service principals, as clients resolve it from 127.0.0.1.
    public static String host() {
        try {
            return InetAddress.getByName("127.0.0.1").getCanonicalHostName();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String configuration(int port) {
        return """
        [libdefaults]
          default_realm = %1$s
          dns_lookup_kdc = false
          dns_lookup_realm = false
        [realms]
          %1$s = {
            kdc = 127.0.0.1:%2$d
          }
        """
                .formatted(REALM, port);
    }

    /// Returns the krb5.conf file for clients and services.
    public Path configuration() {
        return folder.resolve("krb5.conf");
    }

    /// Returns a krb5.conf file that points to a port with no KDC.
    public Path unreachableConfiguration() {
        try {
            return Files.writeString(folder.resolve("nobody.conf"), configuration(Ports.free()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Returns the environment variables for MIT Kerberos programs.
    public Map<String, String> environment() {
        return Map.of(
                "KRB5_CONFIG",
                configuration().toString(),
                "KRB5_KDC_PROFILE",
                folder.resolve("kdc.conf").toString(),
                "KRB5CCNAME",
                "FILE:" + folder.resolve("tickets"));
    }

    /// Creates a principal and returns a keytab with its keys.
    ///
    /// @param ticketSeconds the maximum ticket lifetime
    public Path add(String principal, int ticketSeconds) {
        admin("addprinc -randkey -maxlife " + ticketSeconds + "seconds " + principal);
        Path keyTab = folder.resolve(principal.replace('/', '-') + ".keytab");
        admin("ktadd -k " + keyTab + " " + principal);
        return keyTab;
    }

    /// Gives a principal new keys, which invalidates its keytab.
    public void changeKeys(String principal) {
        admin("cpw -randkey " + principal);
    }

    /// Deletes a principal.
    public void delete(String principal) {
        admin("delprinc -force " + principal);
    }

    /// Returns the number of ticket-granting tickets issued to a principal.
    public long logins(String principal) {
        return server.out()
                .lines()
                .filter(line -> line.contains("AS_REQ") && line.contains("ISSUE"))
                .filter(line -> line.contains(" " + principal + "@" + REALM + " for krbtgt/"))
                .count();
    }

    /// Waits until `count` ticket-granting tickets have been issued to a principal.
    public void awaitLogins(String principal, long count) {
        server.awaitOutput(
                count + " tickets for " + principal,
                _ -> logins(principal) >= count,
                Duration.ofSeconds(30));
    }

    private void admin(String command) {
        run("kadmin.local", "-r", REALM, "-q", command);
    }

    private void run(String program, String... arguments) {
        var command = new ArrayList<String>(List.of(program(program)));
        command.addAll(List.of(arguments));
        Child.Ended ended = Child.run(folder, environment(), command);
        // kadmin.local always exits with 0, and prints errors prefixed with the command name.
        if (ended.status() != 0
                || ended.lines().stream().anyMatch(line -> line.matches("(ktadd|\\w+_\\w+): .*"))) {
            throw new AssertionError(command + " failed\n" + ended);
        }
    }

    private static String program(String name) {
        return PROGRAMS.resolve(name).toString();
    }

    @Override
    public void close() {
        server.close();
    }
}
