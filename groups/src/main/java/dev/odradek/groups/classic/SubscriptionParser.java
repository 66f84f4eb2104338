package dev.odradek.groups.classic;

import dev.odradek.wire.codec.MalformedMessageException;
import dev.odradek.wire.codec.MessageReader;
import dev.odradek.wire.coordinator.ConsumerProtocolSubscription;
import io.netty.buffer.Unpooled;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Parses the subscribed topics from the JoinGroup metadata of consumers.
final class SubscriptionParser {
    private SubscriptionParser() {}

    /// Returns the topics of one member for `protocol`, or null if its subscription cannot be
    /// parsed.
    static @Nullable Set<String> topics(List<AssignmentProtocol> protocols, String protocol) {
        return topics(
                protocols.stream()
                        .filter(each -> each.name().equals(protocol))
                        .map(AssignmentProtocol::metadata)
                        .toList());
    }

    /// @param metadata one entry per member: a version (int16), then the subscription; only the
    ///   fields of version 0, with which every version begins, are read
    /// @return the subscribed topics, or null if any entry cannot be parsed
    static @Nullable Set<String> topics(List<byte[]> metadata) {
        var topics = new HashSet<String>();
        for (byte[] bytes : metadata) {
            var buffer = Unpooled.wrappedBuffer(bytes);
            if (buffer.readableBytes() < Short.BYTES || buffer.readShort() < 0) {
                return null;
            }
            try {
                topics.addAll(
                        ConsumerProtocolSubscription.read(new MessageReader(buffer), (short) 0)
                                .topics());
            } catch (MalformedMessageException _) {
                return null;
            }
        }
        return topics;
    }
}
