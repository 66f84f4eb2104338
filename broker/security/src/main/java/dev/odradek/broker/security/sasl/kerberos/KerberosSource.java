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

/// Where this node gets keys and tickets from, by the options of a `Krb5LoginModule`: a key tab, or
/// a ticket cache that `kinit` fills. Every call may wait for a KDC.
///
/// @param kinit `sasl.kerberos.kinit.cmd`
record KerberosSource(Map<String, String> options, String kinit, Disk disk)
        implements KerberosLogin.Source {
    private static final String MODULE = "com.sun.security.auth.module.Krb5LoginModule";
    private static final int KINIT_SECONDS_MAX = 30;

    @Override
    public Subject login() throws IOException {
        checkKeyTab();
        var subject = new Subject();
        var questions = new Questions();
        try {
            new LoginContext(MODULE, subject, questions::answer, new Entry(options)).login();
            return subject;
        } catch (LoginException e) {
            boolean lacksKey =
                    questions.wereAsked
                            || String.valueOf(e.getMessage()).startsWith("Unable to obtain");
            throw new IOException(lacksKey ? missing() : KerberosFault.ofLogin(e), e);
        }
    }

    /// Has `kinit` renew the ticket in the cache.
    @Override
    public @Nullable String renewCache() {
        if (!is("useTicketCache")) {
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
            if (!process.waitFor(KINIT_SECONDS_MAX, TimeUnit.SECONDS)) {
                process.destroyForcibly();
                return kinit + " -R did not end within " + KINIT_SECONDS_MAX + " s";
            }
            String said =
                    new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return process.exitValue() == 0 ? null : kinit + " -R says: " + said.strip();
        } catch (IOException e) {
            return e.getMessage() + "; correct sasl.kerberos.kinit.cmd";
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return kinit + " -R was interrupted";
        }
    }

    private void checkKeyTab() throws IOException {
        String file = options.get("keyTab");
        if (!is("useKeyTab") || file == null) {
            return;
        }
        Path path = Path.of(file.replaceFirst("^FILE:", ""));
        if (!disk.exists(path)) {
            throw new IOException(
                    "there is no key tab "
                            + path
                            + ": write it with ktadd, or correct the option keyTab");
        }
        try {
            disk.read(path);
        } catch (IOException e) {
            throw new IOException(
                    "the key tab " + path + " cannot be read: let the user who starts this node",
                    e);
        }
    }

    /// Why the login module asks for a password.
    private String missing() {
        String principal = options.getOrDefault("principal", "the user who starts this node");
        if (is("useKeyTab")) {
            return "the key tab "
                    + options.getOrDefault("keyTab", "of this machine")
                    + " has no key of "
                    + principal
                    + ": correct the option principal, or add the key with ktadd";
        }
        return is("useTicketCache")
                ? "the ticket cache "
                        + options.getOrDefault("ticketCache", "of the user who starts this node")
                        + " has no valid ticket: get one with kinit"
                : "the login module has neither useKeyTab=true nor useTicketCache=true: add one";
    }

    private boolean is(String option) {
        return "true".equalsIgnoreCase(options.get(option));
    }

    /// The only entry of a configuration of its own.
    private static final class Entry extends Configuration {
        private final AppConfigurationEntry entry;

        Entry(Map<String, String> options) {
            entry =
                    new AppConfigurationEntry(
                            MODULE, AppConfigurationEntry.LoginModuleControlFlag.REQUIRED, options);
        }

        @Override
        public AppConfigurationEntry[] getAppConfigurationEntry(String name) {
            return new AppConfigurationEntry[] {entry};
        }
    }

    /// Nobody is there to type a password.
    private static final class Questions {
        private boolean wereAsked;

        void answer(Callback[] callbacks) throws UnsupportedCallbackException {
            for (Callback callback : callbacks) {
                if (callback instanceof NameCallback name) {
                    name.setName(name.getDefaultName());
                } else {
                    wereAsked = true;
                    throw new UnsupportedCallbackException(callback);
                }
            }
        }
    }
}
