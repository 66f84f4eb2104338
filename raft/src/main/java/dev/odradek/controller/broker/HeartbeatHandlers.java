package dev.odradek.controller.broker;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.logging.BugLog;
import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.wire.PrivateTag;
import dev.odradek.wire.codec.MalformedMessageException;
import dev.odradek.wire.codec.RawTaggedField;
import dev.odradek.wire.message.BrokerHeartbeatRequest;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Calls the [HeartbeatHandler]s of a controller, and contains their failures.
@OwnedBy("the controller's queue")
final class HeartbeatHandlers {
    private static final Logger LOG = LoggerFactory.getLogger(HeartbeatHandlers.class);
    private static final BugLog bugs = new BugLog(LOG);
    private static final RateLimitedLog malformed = RateLimitedLog.forFailures(LOG);

    private final Map<PrivateTag, HeartbeatHandler> handlers = new EnumMap<>(PrivateTag.class);

    void add(PrivateTag tag, HeartbeatHandler handler) {
        if (handlers.putIfAbsent(tag, handler) != null) {
            throw new IllegalStateException("The heartbeat field " + tag + " is already in use");
        }
    }

    /// Returns the tagged fields of the response.
    List<RawTaggedField> handle(ClusterImage image, BrokerHeartbeatRequest request, long nowMs) {
        var fields = new ArrayList<RawTaggedField>();
        handlers.forEach((tag, handler) -> {
            try {
                byte[] field = tag.find(request.unknownTaggedFields());
                byte[] response = handler.onHeartbeat(image, request, field, nowMs);
                if (response != null) {
                    fields.add(tag.field(response));
                }
            } catch (MalformedMessageException e) {
                malformed.warn(
                        List.of(tag, request.brokerId()),
                        () ->
                                "Ignoring the malformed field %s in a heartbeat of broker %d: %s"
                                        .formatted(tag, request.brokerId(), e.getMessage()));
            } catch (RuntimeException | LinkageError | VirtualMachineError e) {
                bugs.report("handling the heartbeat field " + tag, e);
            }
        });
        return fields;
    }
}
