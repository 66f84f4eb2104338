package dev.odradek.broker.security.tls;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.text.LogText;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.security.CertificateEnd;
import java.time.Duration;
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

    private static final long REMINDER_INTERVAL_MS = Duration.ofDays(1).toMillis();

    private final TlsCredentials.Use use;
    private final Disk disk;
    private final Clock clock;
    private final TlsPrincipalResolver principalResolver;
    private Consumer<TlsCredentials> subscriber = _ -> {};
    private TlsSettings settings;
    private TlsCredentials current;
    private volatile List<CertificateEnd> ends;
    private long nextReminderMs = Long.MIN_VALUE;

    /// The value of [TlsSettings#sources] at the last poll. `loadedSources` is its value at the
    /// last attempt to load the stores.
    private List<@Nullable Object> polledSources;

    private List<@Nullable Object> loadedSources;

    /// @throws InvalidSettingException if no connection could be established with these settings,
    ///   with a one-line message that says how to fix them
    public TlsListener(TlsSettings settings, TlsCredentials.Use use, Disk disk, Clock clock) {
        this.use = use;
        this.disk = disk;
        this.clock = clock;
        this.settings = settings;
        this.principalResolver = settings.principalResolver();
        this.loadedSources = settings.sources(disk);
        this.polledSources = loadedSources;
        this.current = TlsCredentials.read(settings, use, disk, clock.wallMs());
        this.ends = CertificateEnds.of(current);
    }

    /// Returns the ends of the certificates in use. Does not block.
    public List<CertificateEnd> ends() {
        return ends;
    }

    /// Logs the certificates that end soon, at most once a day.
    public synchronized void remindOfEnds() {
        if (clock.monotonicMs() < nextReminderMs) {
            return;
        }
        nextReminderMs = clock.monotonicMs() + REMINDER_INTERVAL_MS;
        long nowMs = clock.wallMs();
        for (CertificateEnd each : ends) {
            if (each.needsAttention(nowMs)) {
                log.warn(
                        "Renew a certificate: {}. From then on, new connections that depend on it fail",
                        LogText.line(each.describe(nowMs)));
            }
        }
    }

    /// Returns how the node uses this listener.
    public TlsCredentials.Use use() {
        return use;
    }

    /// Returns the resolver for the principals of clients.
    public TlsPrincipalResolver principalResolver() {
        return principalResolver;
    }

    /// Passes the current credentials to `subscriber`, and later each replacement.
    ///
    /// @param subscriber throws an [InvalidSettingException] if it cannot use the credentials
    public synchronized void subscribe(Consumer<TlsCredentials> subscriber) {
        subscriber.accept(current);
        this.subscriber = subscriber;
    }

    /// Reloads the stores if their files have changed and have been stable since the previous poll.
    /// Waiting for stable files avoids loading a new key with an old certificate, because the two
    /// are rarely replaced at the same instant.
    public synchronized void pollFiles() {
        List<@Nullable Object> now = settings.sources(disk);
        boolean isStable = now.equals(polledSources);
        polledSources = now;
        if (isStable) {
            reload(now);
        }
    }

    /// Applies a dynamic config update.
    public synchronized void settings(BrokerConfig changed) {
        settings = new TlsSettings(changed, settings.listener());
        reload(settings.sources(disk));
    }

    /// Validates a dynamic config update.
    ///
    /// @throws InvalidSettingException if this listener would not apply it
    public synchronized void check(BrokerConfig proposed) {
        var next = new TlsSettings(proposed, settings.listener());
        if (!next.sources(disk).equals(loadedSources)) {
            loadReplacement(next);
        }
    }

    private void reload(List<@Nullable Object> sources) {
        if (sources.equals(loadedSources)) {
            return;
        }
        loadedSources = sources;
        try {
            TlsCredentials next = loadReplacement(settings);
            subscriber.accept(next);
            current = next;
            ends = CertificateEnds.of(next);
            log.info(
                    "Reloaded the certificates of listener {}: {}",
                    settings.listener(),
                    next.summary());
        } catch (InvalidSettingException e) {
            log.warn(
                    "Failed to reload the certificates of listener {}, keeping the current"
                            + " ones: {}",
                    settings.listener(),
                    settings.config().redact(e.line()));
        }
    }

    private TlsCredentials loadReplacement(TlsSettings next) {
        TlsCredentials credentials = TlsCredentials.read(next, use, disk, clock.wallMs());
        credentials.checkCanReplace(current);
        return credentials;
    }
}
