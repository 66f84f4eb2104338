package dev.odradek.broker.metadata;

import dev.odradek.metadata.ClusterImage;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.BrokerRegistrationRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// The controller permanently rejected this broker's registration. The message gives the reason, as
/// far as it is known, and the remedy.
public final class RegistrationRejectedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private RegistrationRejectedException(String message) {
        super(message);
    }

    static RegistrationRejectedException of(BrokerRegistrationRequest request, ErrorCode error) {
        return new RegistrationRejectedException(
                "the controller rejected the registration of broker "
                        + request.brokerId()
                        + " with "
                        + error
                        + "; "
                        + switch (error) {
                            case INCONSISTENT_CLUSTER_ID ->
                                    "its directories belong to cluster "
                                            + request.clusterId()
                                            + ", but the controllers belong to another cluster:"
                                            + " check controller.quorum.* and log.dirs";
                            case INVALID_REGISTRATION ->
                                    "another broker may have log directories with the same IDs,"
                                            + " which happens when directories are copied:"
                                            + " format new directories instead";
                            default -> "see the controller's log for the reason";
                        });
    }

    /// Creates the exception for finalized feature levels that this release does not support.
    ///
    /// @param image the latest known metadata image
    static RegistrationRejectedException ofFeatures(
            BrokerRegistrationRequest request, ClusterImage image) {
        Map<String, Short> finalized = image.features().finalizedLevels();
        List<String> unsupported = new ArrayList<>();
        finalized.forEach((name, level) -> {
            int max =
                    request.features().stream()
                            .filter(own -> own.name().equals(name))
                            .mapToInt(BrokerRegistrationRequest.Feature::maxSupportedVersion)
                            .findFirst()
                            .orElse(0);
            if (level > max) {
                unsupported.add(name + "=" + level + " (this release supports up to " + max + ")");
            }
        });
        return new RegistrationRejectedException(
                "the controller rejected the registration of broker "
                        + request.brokerId()
                        + " because it does not support all finalized feature levels"
                        + (unsupported.isEmpty() ? "" : ": " + String.join(", ", unsupported))
                        + "; downgrade them with kafka-features.sh, or start a release that"
                        + " supports them");
    }
}
