package dev.odradek.broker.metadata;

import dev.odradek.metadata.ClusterImage;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.BrokerRegistrationRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// The controller will never take this broker in as it is. The message says why, as far as that is
/// known, and what to do.
public final class RegistrationRefusedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private RegistrationRefusedException(String message) {
        super(message);
    }

    static RegistrationRefusedException of(BrokerRegistrationRequest request, ErrorCode error) {
        return new RegistrationRefusedException(
                "the controller refuses broker "
                        + request.brokerId()
                        + " with "
                        + error
                        + "; "
                        + switch (error) {
                            case INCONSISTENT_CLUSTER_ID ->
                                    "its directories belong to cluster "
                                            + request.clusterId()
                                            + ", the controllers to another: check controller.quorum.* and log.dirs";
                            case INVALID_REGISTRATION ->
                                    "another broker may have log directories with the same ids, as copies have:"
                                            + " format directories anew rather than copy them";
                            default -> "the controller's log says why";
                        });
    }

    /// The cluster has agreed on what this release does not know.
    ///
    /// @param image the newest that is known
    static RegistrationRefusedException ofFeatures(
            BrokerRegistrationRequest request, ClusterImage image) {
        Map<String, Short> finalized = image.features().finalizedLevels();
        List<String> lacking = new ArrayList<>();
        finalized.forEach((name, level) -> {
            int max =
                    request.features().stream()
                            .filter(own -> own.name().equals(name))
                            .mapToInt(BrokerRegistrationRequest.Feature::maxSupportedVersion)
                            .findFirst()
                            .orElse(0);
            if (level > max) {
                lacking.add(name + "=" + level + " (this release: up to " + max + ")");
            }
        });
        return new RegistrationRefusedException(
                "the controller refuses broker "
                        + request.brokerId()
                        + ", which does not know all that the cluster has agreed on"
                        + (lacking.isEmpty() ? "" : ": " + String.join(", ", lacking))
                        + "; lower that with kafka-features.sh, or start a release that knows it");
    }
}
