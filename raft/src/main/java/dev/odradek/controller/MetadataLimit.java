package dev.odradek.controller;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.base.text.LogText;
import dev.odradek.controller.decision.Decision;
import dev.odradek.controller.spi.ControllerContext;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.MetadataRoom;
import dev.odradek.metadata.MetadataWeight;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.wire.Api;
import dev.odradek.wire.ApiKey;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.message.AlterConfigsResponse;
import dev.odradek.wire.message.CreatePartitionsResponse;
import dev.odradek.wire.message.CreateTopicsResponse;
import dev.odradek.wire.message.IncrementalAlterConfigsResponse;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// Rejects a change that would let the metadata exceed [ControllerContext#metadataBytesMax]. Every
/// node keeps the metadata on its heap, and loads it again at each startup.
@OwnedBy("the controller's queue")
final class MetadataLimit {
    private static final RateLimitedLog rejections =
            RateLimitedLog.forFailures(LoggerFactory.getLogger(MetadataLimit.class));

    /// Tokens need no permission, so those of one user get only a part of the limit.
    private static final int TOKEN_SHARES = 16;

    private final MetadataRoom room = new MetadataRoom();

    void onAppended(ClusterImage before, List<VersionedRecord> records) {
        room.add(() -> MetadataWeight.added(before, records));
    }

    /// Forgets the measurement, because another controller may change the metadata.
    void onDeactivated() {
        room.forget();
    }

    /// Returns the decision, or an error in its place.
    <Q extends Message, R extends Message> Decision<R> check(
            ClusterImage image,
            Api<Q, R> api,
            ControllerContext context,
            Q request,
            Decision<R> decision) {
        String excess = excess(image, context, api, decision.records());
        if (excess == null) {
            return decision;
        }
        rejections.warn(
                context.principal(),
                () ->
                        "Rejected a %s request of %s: %s"
                                .formatted(
                                        api,
                                        LogText.quoted(context.principal().toString()),
                                        excess));
        R response = api.errorReply(request, context.apiVersion(), ErrorCode.POLICY_VIOLATION);
        explain(response, excess);
        return Decision.responseOnly(response);
    }

    private @Nullable String excess(
            ClusterImage image,
            ControllerContext context,
            Api<?, ?> api,
            List<VersionedRecord> records) {
        long limitBytes = context.metadataBytesMax();
        long addedBytes =
                limitBytes == ControllerContext.UNLIMITED
                        ? 0
                        : MetadataWeight.added(image, records);
        if (addedBytes == 0) {
            return null;
        }
        if (api.key() == ApiKey.CREATE_DELEGATION_TOKEN
                && MetadataWeight.ofTokens(image, context.principal().toString()) + addedBytes
                        > limitBytes / TOKEN_SHARES) {
            return ("The delegation tokens of this user would take over %d bytes, a sixteenth of"
                            + " odradek.metadata.max.bytes. Expire some of them, or raise that setting")
                    .formatted(limitBytes / TOKEN_SHARES);
        }
        return room.excess(image, addedBytes, limitBytes);
    }

    private static void explain(Message response, String message) {
        switch (response) {
            case CreateTopicsResponse r -> r.topics().forEach(each -> each.errorMessage(message));
            case CreatePartitionsResponse r ->
                    r.results().forEach(each -> each.errorMessage(message));
            case AlterConfigsResponse r ->
                    r.responses().forEach(each -> each.errorMessage(message));
            case IncrementalAlterConfigsResponse r ->
                    r.responses().forEach(each -> each.errorMessage(message));
            default -> {
                // The response has no field for a message.
            }
        }
    }
}
