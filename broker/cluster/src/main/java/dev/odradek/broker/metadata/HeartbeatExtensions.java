package dev.odradek.broker.metadata;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.logging.BugLog;
import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.wire.PrivateTag;
import dev.odradek.wire.codec.MalformedMessageException;
import dev.odradek.wire.codec.RawTaggedField;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Calls the [HeartbeatExtension]s of a broker, and contains their failures.
@OwnedBy("the lifecycle queue")
final class HeartbeatExtensions {
    private static final Logger log = LoggerFactory.getLogger(HeartbeatExtensions.class);
    private static final BugLog bugs = new BugLog(log);
    private static final RateLimitedLog malformed = RateLimitedLog.forFailures(log);

    private final Map<PrivateTag, HeartbeatExtension> extensions = new EnumMap<>(PrivateTag.class);
    private long latestAcknowledged;

    void add(PrivateTag tag, HeartbeatExtension extension) {
        if (extensions.putIfAbsent(tag, extension) != null) {
            throw new IllegalStateException("The heartbeat field " + tag + " is already in use");
        }
    }

    /// Returns the tagged fields of the next heartbeat.
    List<RawTaggedField> requestFields() {
        var fields = new ArrayList<RawTaggedField>();
        extensions.forEach((tag, extension) ->
                bugs.run(
                        () -> "writing the heartbeat field " + tag,
                        () -> {
                            byte[] data = extension.requestField();
                            if (data != null) {
                                fields.add(tag.field(data));
                            }
                        }));
        return fields;
    }

    /// Passes on the tagged fields of the successful response to the `number`-th heartbeat.
    void onResponse(long number, List<RawTaggedField> fields) {
        if (number < latestAcknowledged) {
            return;
        }
        latestAcknowledged = number;
        extensions.forEach((tag, extension) -> {
            try {
                extension.onResponse(tag.find(fields));
            } catch (MalformedMessageException e) {
                malformed.warn(
                        tag,
                        () ->
                                "Ignoring the malformed field %s in a heartbeat response: %s"
                                        .formatted(tag, e.getMessage()));
            } catch (RuntimeException | LinkageError | VirtualMachineError e) {
                bugs.report("reading the heartbeat field " + tag, e);
            }
        });
    }
}
