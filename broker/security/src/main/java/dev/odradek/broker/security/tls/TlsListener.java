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

/// The certificates of one listener as its settings and files are now. Where new ones cannot be
/// used, the log says why, and the listener goes on with those that it has.
///
/// Thread-safe: behind this object's monitor, which is held while files are read.
public final class TlsListener {
    private static final Logger log = LoggerFactory.getLogger(TlsListener.class);

    private final Credentials.Use use;
    private final Disk disk;
    private final Clock clock;
    private final ClientNames names;
    private Consumer<Credentials> user = _ -> {};
    private TlsSettings settings;
    private Credentials used;

    /// [TlsSettings#sources] at the last look, and when stores were read last.
    private List<@Nullable Object> lookedAt;

    private List<@Nullable Object> read;

    /// @throws InvalidSettingException when nobody could connect with these settings, with one line
    ///   that says what to do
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

    /// What the node does with it.
    public Credentials.Use use() {
        return use;
    }

    /// Who those are that connect to it.
    public ClientNames names() {
        return names;
    }

    /// Gives `user` the credentials that hold now, and later those that replace them.
    ///
    /// @param user throws an [InvalidSettingException] when it cannot use them
    public synchronized void follow(Consumer<Credentials> user) {
        user.accept(used);
        this.user = user;
    }

    /// Takes over files that have changed and are at rest: a key and its certificate are rarely
    /// replaced at the same moment.
    public synchronized void lookAtFiles() {
        List<@Nullable Object> now = settings.sources(disk);
        boolean atRest = now.equals(lookedAt);
        lookedAt = now;
        if (atRest) {
            renew(now);
        }
    }

    /// Takes over settings that were changed at run time.
    public synchronized void settings(BrokerConfig changed) {
        settings = new TlsSettings(changed, settings.listener());
        renew(settings.sources(disk));
    }

    /// Checks settings that somebody wants to change at run time.
    ///
    /// @throws InvalidSettingException when this listener would not take them over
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
            log.info("Listener {} has new certificates: {}", settings.listener(), next.summary());
        } catch (InvalidSettingException e) {
            log.warn(
                    "Listener {} goes on with the certificates it has: {}",
                    settings.listener(),
                    settings.config().redact(e.line()));
        }
    }

    private Credentials successor(TlsSettings next) {
        Credentials credentials = Credentials.read(next, use, disk, clock.wallMs());
        credentials.checkSucceeds(used);
        return credentials;
    }
}
