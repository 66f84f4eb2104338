package dev.odradek.broker.security.acl;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.metadata.AclOperation;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ResourceType;
import dev.odradek.wire.CopyWrite;
import dev.odradek.wire.Principal;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.ProduceRequest;
import java.net.InetAddress;
import java.util.Set;
import org.junit.jupiter.api.Test;

class MirrorPermissionsTest {
    private record Allowing(Set<AclOperation> operations) implements Authorizer {
        @Override
        public boolean allows(Client client, Action action) {
            return action.resource() == ResourceType.TOPIC
                    && operations.contains(action.operation());
        }

        @Override
        public boolean allowsAny(Client client, AclOperation operation, ResourceType resource) {
            return false;
        }

        @Override
        public long changeCount() {
            return 0;
        }
    }

    private static boolean mayProduce(int acks, AclOperation... onTopic) {
        var request = new ProduceRequest().acks((short) acks);
        request.topicData().add(new ProduceRequest.TopicProduceData().name("t"));
        var client =
                new Client(
                        Principal.ANONYMOUS, InetAddress.getLoopbackAddress(), Apis.PRODUCE.key());
        new CheckedRequest<>(
                        Apis.PRODUCE,
                        (short) 12,
                        request,
                        new Allowing(Set.of(onTopic)),
                        client,
                        new CheckedRequest.Cluster(ClusterImage.EMPTY, false))
                .check(Rules.of(ListenerRole.BROKER, Apis.PRODUCE));
        return !request.topicData().isEmpty();
    }

    @Test
    void copyWriteNeedsWriteAndAlter() {
        assertThat(mayProduce(-1, AclOperation.WRITE)).isTrue();
        assertThat(mayProduce(CopyWrite.ACKS, AclOperation.WRITE)).isFalse();
        assertThat(mayProduce(CopyWrite.ACKS, AclOperation.ALTER)).isFalse();
        assertThat(mayProduce(CopyWrite.ACKS, AclOperation.WRITE, AclOperation.ALTER)).isTrue();
    }
}
