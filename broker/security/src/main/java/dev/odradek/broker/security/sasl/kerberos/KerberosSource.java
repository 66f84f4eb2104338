package dev.odradek.broker.security.sasl.kerberos;

import dev.odradek.base.disk.Disk;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import javax.security.auth.Subject;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.UnsupportedCallbackException;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.Configuration;
import javax.security.auth.login.LoginContext;
import javax.security.auth.login.LoginException;
import org.jspecify.annotations.Nullable;

/// Obtains this node's keys and tickets as the options of a `Krb5LoginModule` specify: from a
/// keytab, or from a ticket cache that `kinit` fills. Every call may block while it waits for a
/// KDC.
///
/// @param kinit the path of the `kinit` command (`sasl.kerberos.kinit.cmd`)
record KerberosSource(Map<String, String> options, String kinit, Disk disk)
        implements KerberosLogin.Source {
    private static final String MODULE = "com.sun.security.auth.module.Krb5LoginModule";
    private static final int KINIT_TIMEOUT_SECONDS = 30;

    @Override
    public Subject login() throws IOException {
        checkKeyTab();
        var subject = new Subject();
        var prompts = new PromptHandler();
        try {
            new LoginContext(
                            MODULE, subject, prompts::handle, new SingleEntryConfiguration(options))
                    .login();
            return subject;
        } catch (LoginException e) {
            boolean lacksKey =
                    prompts.wasPrompted
                            || String.valueOf(e.getMessage()).startsWith("Unable to obtain");
            throw new IOException(
                    lacksKey
                            ? describeMissingCredentials()
                            : KerberosErrors.describeLoginFailure(e),
                    e);
        }
    }

    /// Runs `kinit` to renew the ticket in the cache.
    @Override
    public @Nullable String renewCache() {
        if (!isEnabled("useTicketCache")) {
            return null;
        }
        var builder = new ProcessBuilder(List.of(kinit, "-R")).redirectErrorStream(true);
        String cache = options.get("ticketCache");
        if (cache != null) {
            builder.environment().put("KRB5CCNAME", cache);
        }
        try {
            Process process = builder.start();
            process.getOutputStream().close();
            if (!process.waitFor(KINIT_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                process.destroyForcibly();
                return kinit + " -R timed out after " + KINIT_TIMEOUT_SECONDS + " s";
            }
            String output =
                    new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return process.exitValue() == 0 ? null : kinit + " -R failed: " + output.strip();
        } catch (IOException e) {
            return e.getMessage() + "; correct sasl.kerberos.kinit.cmd";
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return kinit + " -R was interrupted";
        }
    }

    private void checkKeyTab() throws IOException {
        String file = options.get("keyTab");
        if (!isEnabled("useKeyTab") || file == null) {
            return;
        }
        Path path = Path.of(file.replaceFirst("^FILE:", ""));
        if (!disk.exists(path)) {
            throw new IOException(
                    "the keytab "
                            + path
                            + " does not exist: create it with ktadd, or correct the keyTab"
                            + " option");
        }
        try {
            disk.read(path);
        } catch (IOException e) {
            throw new IOException(
                    "the keytab "
                            + path
                            + " could not be read: make it readable by the user that runs this"
                            + " node",
                    e);
        }
    }

    /// Explains why the login module prompted for a password.
    private String describeMissingCredentials() {
        String principal = options.getOrDefault("principal", "the user that runs this node");
        if (isEnabled("useKeyTab")) {
            return "the keytab "
                    + options.getOrDefault("keyTab", "of this machine")
                    + " has no key for "
                    + principal
                    + ": correct the principal option, or add the key with ktadd";
        }
        return isEnabled("useTicketCache")
                ? "the ticket cache "
                        + options.getOrDefault("ticketCache", "of the user that runs this node")
                        + " has no valid ticket: obtain one with kinit"
                : "the login module has neither useKeyTab=true nor useTicketCache=true: add one";
    }

    private boolean isEnabled(String option) {
        return "true".equalsIgnoreCase(options.get(option));
    }

    /// A private JAAS configuration with a single entry.
    private static final class SingleEntryConfiguration extends Configuration {
        private final AppConfigurationEntry entry;

        SingleEntryConfiguration(Map<String, String> options) {
            entry =
                    new AppConfigurationEntry(
                            MODULE, AppConfigurationEntry.LoginModuleControlFlag.REQUIRED, options);
        }

        @Override
        public AppConfigurationEntry[] getAppConfigurationEntry(String name) {
            return new AppConfigurationEntry[] {entry};
        }
    }

    /// Rejects password prompts, because a node cannot respond to them interactively.
    private static final class PromptHandler {
        private boolean wasPrompted;

        void handle(Callback[] callbacks) throws UnsupportedCallbackException {
            for (Callback callback : callbacks) {
                if (callback instanceof NameCallback name) {
                    name.setName(name.getDefaultName());
                } else {
                    wasPrompted = true;
                    throw new UnsupportedCallbackException(callback);
                }
            }
        }
    }
}
