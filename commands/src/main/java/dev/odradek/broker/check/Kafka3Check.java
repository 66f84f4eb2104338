package dev.odradek.broker.check;

import dev.odradek.broker.Installation;
import dev.odradek.broker.check.Finding.Area;
import dev.odradek.broker.check.Finding.Kind;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.table.GroupSettings;
import dev.odradek.broker.config.table.OwnSettings;
import dev.odradek.broker.config.table.SecuritySettings;
import dev.odradek.metadata.BrokerRegistration;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ControllerRegistration;
import dev.odradek.metadata.Feature;
import dev.odradek.metadata.MetadataVersion;
import dev.odradek.metadata.VersionRange;
import java.util.Map;
import java.util.Optional;

/// Warns of the behavior that changes when a node of Kafka 3 is replaced and keeps its settings.
final class Kafka3Check {
    static final String PAGE = "docs/reference/kafka-3-settings.md";

    private final BrokerConfig config;
    private final ClusterImage image;
    private final Findings findings;

    /// @param config the node's settings, including the stored ones
    /// @param image the node's copy of the metadata; empty if it cannot be read
    Kafka3Check(BrokerConfig config, ClusterImage image, Findings findings) {
        this.config = config;
        this.image = image;
        this.findings = findings;
    }

    void run() {
        MetadataVersion finalized = image.features().version();
        if (finalized == null) {
            add(
                    Kind.UNCHECKED,
                    "The defaults that changed since Kafka 3, because it is unknown which release the directories come from");
            return;
        }
        if (!isKafka3(finalized)) {
            return;
        }
        // A node that has run a later release may still have been set up for Kafka 3.
        Optional<MetadataVersion> registered = registeredRelease().filter(Kafka3Check::isKafka3);
        if (registered.isEmpty()) {
            add(
                    Kind.UNCHECKED,
                    "Whether this node comes from Kafka 3; the warnings assume Kafka %s, because metadata.version is %s"
                            .formatted(finalized.shortRelease(), finalized.release()));
        }
        MetadataVersion release = registered.orElse(finalized);
        if (config.isBroker()) {
            checkOldClients();
            new TimestampLimits(config, image, release).warnings().forEach(this::warn);
            checkGroups();
        }
        checkTokenSecret();
        ChangedDefaults.warnings(config, release).forEach(this::warn);
    }

    private static boolean isKafka3(MetadataVersion version) {
        return !version.isAtLeast(MetadataVersion.V4_0_IV0);
    }

    /// The highest version that the node last registered identifies its release. Controllers do not
    /// register before 3.7.
    private Optional<MetadataVersion> registeredRelease() {
        BrokerRegistration broker = image.broker(config.nodeId());
        ControllerRegistration controller = image.controllers().get(config.nodeId());
        Map<String, VersionRange> supported =
                broker != null
                        ? broker.supportedFeatures()
                        : controller != null ? controller.supportedFeatures() : Map.of();
        return Optional.ofNullable(supported.get(MetadataVersion.FEATURE_NAME))
                .flatMap(range -> MetadataVersion.ofLevel(range.max()));
    }

    private void checkOldClients() {
        if (!config.get(OwnSettings.LEGACY_REQUESTS)) {
            warn(
                    ChangedDefaults.warning(
                            "Old clients that Kafka 3 serves are disconnected, because legacy request versions are turned off",
                            OwnSettings.LEGACY_REQUESTS,
                            true));
        }
    }

    private void checkGroups() {
        if (!removed("offsets.commit.required.acks", "-1").equals("-1")) {
            warn(
                    "offsets.commit.required.acks was removed and has no replacement: offset commits wait for the whole ISR");
        }
        var protocols = GroupSettings.GROUP_COORDINATOR_REBALANCE_PROTOCOLS;
        boolean usesPreview =
                config.isSet(protocols)
                        ? config.get(protocols).contains("consumer")
                        : Boolean.parseBoolean(removed("group.coordinator.new.enable", "false"));
        if (usesPreview && image.features().level(Feature.GROUP_VERSION) == 0) {
            warn(
                    "Consumers with group.protocol=consumer, a preview in Kafka 3, are rejected until the feature group.version is raised. Until then, configure them with group.protocol=classic");
        }
    }

    private void checkTokenSecret() {
        if (!removed("delegation.token.master.key", "").isEmpty()
                && !config.isSet(SecuritySettings.DELEGATION_TOKEN_SECRET_KEY)) {
            warn(
                    "delegation.token.master.key was removed, so delegation tokens are disabled. To keep them, rename it to "
                            + SecuritySettings.DELEGATION_TOKEN_SECRET_KEY);
        }
    }

    private String removed(String name, String oldDefault) {
        return config.fileValues().getOrDefault(name, oldDefault).strip();
    }

    private void warn(String message) {
        add(Kind.WARNING, message);
    }

    private void add(Kind kind, String message) {
        findings.add(kind, Area.SETTINGS, message, Installation.path(PAGE));
    }
}
