package dev.odradek.broker.simulation.planted;

import static dev.odradek.sim.planted.CodeEdit.dropCall;
import static dev.odradek.sim.planted.CodeEdit.replaceCall;
import static dev.odradek.sim.planted.PlantedBug.Tier.BUILD;
import static dev.odradek.sim.planted.PlantedBug.Tier.LONG;
import static dev.odradek.sim.planted.PlantedBug.bug;

import dev.odradek.broker.peer.NodeApiVersions;
import dev.odradek.broker.simulation.node.ReleaseChecks;
import dev.odradek.controller.config.FeatureControl;
import dev.odradek.controller.decision.ClusterView;
import dev.odradek.metadata.FeaturesImage;
import dev.odradek.metadata.MetadataVersion;
import dev.odradek.sim.planted.PlantedBug;
import dev.odradek.wire.Api;
import dev.odradek.wire.codec.Message;
import java.util.List;
import java.util.Optional;

/// Bugs that only show with nodes of an older release, and the methods that the edits call.
public final class PlantedUpgradeBugs {
    private static final int OLDER_NODES = 49;
    private static final String HERE = "broker.simulation.planted.PlantedUpgradeBugs#";

    static final List<PlantedBug> ALL =
            List.of(
                    bug(OLDER_NODES, "FORWARDED_AT_THE_CLIENTS_VERSION")
                            .describedAs(
                                    "a broker forwards a request version that the controller lacks")
                            .plantedBy(
                                    replaceCall(
                                            "broker.forward.ForwardedRequest",
                                            "build",
                                            "highest",
                                            HERE + "clientsVersion"))
                            .foundBy(ReleaseChecks.REQUESTS_WITHIN_VERSIONS, 7, LONG),
                    bug(OLDER_NODES, "REQUEST_NOT_CONVERTED")
                            .describedAs(
                                    "a request keeps a field that the version of an older node cannot carry")
                            .plantedBy(
                                    replaceCall(
                                            "broker.peer.PendingRequest",
                                            "write",
                                            "to",
                                            HERE + "unconverted"))
                            .foundBy(ReleaseChecks.NOTHING_UNENCODABLE, 10, LONG),
                    bug(OLDER_NODES, "PARTITION_RECORD_ABOVE_THE_LEVEL")
                            .describedAs(
                                    "the controller writes partition records in the latest version")
                            .plantedBy(
                                    replaceCall(
                                            "metadata.MetadataVersion",
                                            "partitionRecordVersion",
                                            "isElrSupported",
                                            HERE + "supported"),
                                    dropCall("controller.Controller", "appendBatch", "check"))
                            .foundBy(ReleaseChecks.RECORDS_WITHIN_LEVELS, 7, LONG),
                    bug(OLDER_NODES, "OFFSET_RECORD_ABOVE_THE_LEVEL")
                            .describedAs(
                                    "a group coordinator writes offsets that Kafka 3.3 cannot load")
                            .plantedBy(
                                    replaceCall(
                                            "broker.coordinator.cluster.GroupTopics$View",
                                            "offsetsCarryTopicIds",
                                            "isAtLeast",
                                            HERE + "reached"),
                                    replaceCall(
                                            "broker.coordinator.CoordinatorRecordLevels$Level",
                                            "isFinalizedIn",
                                            "metadataVersionOrMinimum",
                                            HERE + "latest"))
                            .foundBy(ReleaseChecks.RECORDS_WITHIN_LEVELS, 32, LONG),
                    bug(OLDER_NODES, "UPGRADED_DESPITE_OLDER_NODES")
                            .describedAs(
                                    "the controller finalizes a level without checking the registrations")
                            .plantedBy(
                                    replaceCall(
                                            "controller.config.FeatureControl",
                                            "check",
                                            "unsupported",
                                            HERE + "noObjection"))
                            .foundBy(ReleaseChecks.UPGRADE_WAITS, 1, BUILD));

    private PlantedUpgradeBugs() {}

    public static short clientsVersion(NodeApiVersions controller, Api<?, ?> api, short cap) {
        return cap;
    }

    public static Message unconverted(short version, Message request) {
        return request;
    }

    public static boolean supported(MetadataVersion version) {
        return true;
    }

    public static boolean reached(MetadataVersion version, MetadataVersion other) {
        return true;
    }

    public static MetadataVersion latest(FeaturesImage features) {
        return MetadataVersion.LATEST_PRODUCTION;
    }

    public static Optional<String> noObjection(
            FeatureControl control, ClusterView view, String name, short level) {
        return Optional.empty();
    }
}
