package dev.odradek.broker.security.sasl.kerberos;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.disk.RealDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the renewal of a ticket cache by `kinit`, which is replaced with a script.
class KerberosSourceTest {
    @TempDir private Path directory;

    private KerberosSource source(String kinit) {
        return new KerberosSource(
                Map.of("useTicketCache", "true", "ticketCache", "/the/cache"),
                kinit,
                new RealDisk());
    }

    private String kinit(String script) throws IOException {
        Path file = directory.resolve("kinit");
        Files.writeString(file, "#!/bin/sh\n" + script + "\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
        return file.toString();
    }

    @Test
    void kinitRenewsCachedTicket() throws IOException {
        Path called = directory.resolve("called");

        assertThat(source(kinit("echo \"$@ $KRB5CCNAME\" > " + called)).renewCache()).isNull();

        assertThat(called).hasContent("-R /the/cache\n");
    }

    @Test
    void reportsKinitFailure() throws IOException {
        String kinit = kinit("echo 'kinit: Ticket expired while renewing credentials' >&2; exit 1");

        assertThat(source(kinit).renewCache())
                .isEqualTo(kinit + " -R failed: kinit: Ticket expired while renewing credentials");
        assertThat(source("/not/there/kinit").renewCache())
                .contains("/not/there/kinit", "correct sasl.kerberos.kinit.cmd");
    }

    @Test
    void keytabLoginDoesNotRunKinit() {
        var source =
                new KerberosSource(Map.of("useKeyTab", "true"), "/not/there/kinit", new RealDisk());

        assertThat(source.renewCache()).isNull();
    }
}
