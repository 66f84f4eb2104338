package dev.odradek.broker.security.tls;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.setting.InvalidSettingException;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The certificates of one listener, kept up to date with its settings and files. If new
/// certificates cannot be used, the reason is logged and the listener keeps the current ones.
///
/// Thread-safe: guarded by this object's monitor, which is held while files are read.
public final class TlsListener {
    private static final Logger log = LoggerFactory.getLogger(TlsListener.class);

    private final Credentials.Use use;
    private final Disk disk;
    private final Clock clock;
    private final ClientNames names;
    private Consumer<Credentials> user = _ -> {};
    private TlsSettings settings;
    private Credentials used;

    /// The value of [TlsSettings#sources] at the last poll, and when the stores were last loaded.
    private List<@Nullable Object> lookedAt;

    private List<@Nullable Object> read;

    /// @throws InvalidSettingException if no connection could be established with these settings,
    ///   with a one-line message that says how to fix them
    public TlsListener(TlsSettings settings, Credentials.Use use, Disk disk, Clock clock) {
        this.use = use;
        this.disk = disk;
        this.clock = clock;
        this.settings = settings;
        this.names = settings.clientNames();
        this.read = settings.sources(disk);
        this.lookedAt = read;
        this.used = Credentials.read(settings, use, disk, clock.wallMs());
    }

    /// Returns how the node uses this listener.
    public Credentials.Use use() {
        return use;
    }

    /// Returns the resolver for the principals of clients.
    public ClientNames names() {
        return names;
    }

    /// Passes the current credentials to `subscriber`, and later each replacement.
    ///
    /// @param user throws an [InvalidSettingException] if it cannot use the credentials
    public synchronized void follow(Consumer<Credentials> user) {
        user.accept(used);
        this.user = user;
    }

    /// Reloads the stores if their files have changed and have been stable since the previous poll.
    /// A key and its certificate are rarely replaced at the same instant.
    public synchronized void lookAtFiles() {
        List<@Nullable Object> now = settings.sources(disk);
        boolean atRest = now.equals(lookedAt);
        lookedAt = now;
        if (atRest) {
            renew(now);
        }
    }

    /// Applies a dynamic config update.
    public synchronized void settings(BrokerConfig changed) {
        settings = new TlsSettings(changed, settings.listener());
        renew(settings.sources(disk));
    }

    /// Validates a dynamic config update.
    ///
    /// @throws InvalidSettingException if this listener would not apply it
    public synchronized void check(BrokerConfig wanted) {
        var next = new TlsSettings(wanted, settings.listener());
        if (!next.sources(disk).equals(read)) {
            successor(next);
        }
    }

    private void renew(List<@Nullable Object> sources) {
        if (sources.equals(read)) {
            return;
        }
        read = sources;
        try {
            Credentials next = successor(settings);
            user.accept(next);
            used = next;
            log.info("Reloaded the certificates of listener {}: {}", settings.listener(), next.summary());
        } catch (InvalidSettingException e) {
            log.warn(
                    "Failed to reload the certificates of listener {}, keeping the current" + " ones: {}", settings.listener(), settings.config().redact(e.line()));
        }
    }

    private Credentials successor(TlsSettings next) {
        Credentials credentials = Credentials.read(next, use, disk, clock.wallMs());
        credentials.checkSucceeds(used);
        return credentials;
    }
}
