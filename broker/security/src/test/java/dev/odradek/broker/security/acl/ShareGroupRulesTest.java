package dev.odradek.broker.security.acl;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.config.ForeignRegistry;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.metadata.AclOperation;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ResourceType;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.Principal;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.message.AlterShareGroupOffsetsRequest;
import dev.odradek.wire.message.AlterShareGroupOffsetsRequest.AlterShareGroupOffsetsRequestPartition;
import dev.odradek.wire.message.AlterShareGroupOffsetsRequest.AlterShareGroupOffsetsRequestTopic;
import dev.odradek.wire.message.AlterShareGroupOffsetsResponse;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.DescribeShareGroupOffsetsRequest;
import dev.odradek.wire.message.DescribeShareGroupOffsetsRequest.DescribeShareGroupOffsetsRequestGroup;
import dev.odradek.wire.message.DescribeShareGroupOffsetsRequest.DescribeShareGroupOffsetsRequestTopic;
import dev.odradek.wire.message.DescribeShareGroupOffsetsResponse;
import dev.odradek.wire.message.DescribeShareGroupOffsetsResponse.DescribeShareGroupOffsetsResponseGroup;
import dev.odradek.wire.message.DescribeShareGroupOffsetsResponse.DescribeShareGroupOffsetsResponseTopic;
import dev.odradek.wire.message.ShareGroupDescribeRequest;
import dev.odradek.wire.message.ShareGroupDescribeResponse;
import dev.odradek.wire.message.ShareGroupDescribeResponse.DescribedGroup;
import dev.odradek.wire.message.ShareGroupDescribeResponse.Member;
import dev.odradek.wire.message.ShareGroupDescribeResponse.TopicPartitions;
import dev.odradek.wire.message.ShareGroupHeartbeatRequest;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests share group authorization for a client that may access everything except the topic
/// `secret`.
class ShareGroupRulesTest {
    private static final Authorizer AUTHORIZER =
            new Authorizer() {
                @Override
                public boolean allows(Client client, Action action) {
                    return !action.name().equals("secret");
                }

                @Override
                public boolean allowsAny(
                        Client client, AclOperation operation, ResourceType resource) {
                    return true;
                }

                @Override
                public long changeCount() {
                    return 0;
                }
            };

    private static <Q extends Message, R extends Message> CheckedRequest<Q, R> checked(
            Api<Q, R> api, Q request) {
        var checked =
                new CheckedRequest<>(
                        api,
                        api.highestVersion(),
                        request,
                        AUTHORIZER,
                        new Client(
                                Principal.ANONYMOUS,
                                InetAddress.getLoopbackAddress(),
                                api.key(),
                                null),
                        new CheckedRequest.Cluster(
                                ClusterImage.EMPTY, false, ForeignRegistry.NONE));
        checked.check(Rules.of(ListenerRole.BROKER, api));
        return checked;
    }

    private static DescribeShareGroupOffsetsResponse offsets(String groupId, String... topics) {
        var group = new DescribeShareGroupOffsetsResponseGroup().groupId(groupId);
        for (String topic : topics) {
            group.topics().add(new DescribeShareGroupOffsetsResponseTopic().topicName(topic));
        }
        var response = new DescribeShareGroupOffsetsResponse();
        response.groups().add(group);
        return response;
    }

    @Test
    void deniesHeartbeatThatSubscribesToUnauthorizedTopic() {
        var request = new ShareGroupHeartbeatRequest().groupId("g");

        assertThat(checked(Apis.SHARE_GROUP_HEARTBEAT, request).errorResponse()).isNull();
        request.subscribedTopicNames(List.of("t", "secret"));
        assertThat(checked(Apis.SHARE_GROUP_HEARTBEAT, request).errorResponse())
                .isNotNull()
                .matches(r -> r.hasErrorCode(ErrorCode.TOPIC_AUTHORIZATION_FAILED.code()));
    }

    @Test
    void describeAllOffsetsOmitsUnauthorizedTopics() {
        var request = new DescribeShareGroupOffsetsRequest();
        request.groups().add(new DescribeShareGroupOffsetsRequestGroup().groupId("g").topics(null));

        var result =
                checked(Apis.DESCRIBE_SHARE_GROUP_OFFSETS, request)
                        .complete(offsets("g", "t", "secret"));

        assertThat(result.groups().getFirst().topics())
                .extracting(DescribeShareGroupOffsetsResponseTopic::topicName)
                .containsExactly("t");
    }

    @Test
    void describeOffsetsDeniesEachUnauthorizedTopic() {
        var topics = new ArrayList<DescribeShareGroupOffsetsRequestTopic>();
        for (String name : List.of("secret", "t")) {
            topics.add(
                    new DescribeShareGroupOffsetsRequestTopic()
                            .topicName(name)
                            .partitions(List.of(3)));
        }
        var request = new DescribeShareGroupOffsetsRequest();
        request.groups()
                .add(new DescribeShareGroupOffsetsRequestGroup().groupId("g").topics(topics));

        var checked = checked(Apis.DESCRIBE_SHARE_GROUP_OFFSETS, request);
        assertThat(topics).singleElement().matches(topic -> topic.topicName().equals("t"));
        var result = checked.complete(offsets("g", "t"));

        var denied = result.groups().getFirst().topics().getLast();
        assertThat(denied.topicName()).isEqualTo("secret");
        assertThat(denied.partitions().getFirst().partitionIndex()).isEqualTo(3);
        assertThat(ErrorCode.of(denied.partitions().getFirst().errorCode()))
                .isEqualTo(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
    }

    @Test
    void alterOffsetsDeniesUnauthorizedTopics() {
        var request = new AlterShareGroupOffsetsRequest().groupId("g");
        for (String name : List.of("secret", "t")) {
            var topic = new AlterShareGroupOffsetsRequestTopic().topicName(name);
            topic.partitions().add(new AlterShareGroupOffsetsRequestPartition().partitionIndex(3));
            request.topics().add(topic);
        }

        var result =
                checked(Apis.ALTER_SHARE_GROUP_OFFSETS, request)
                        .complete(new AlterShareGroupOffsetsResponse());

        assertThat(request.topics()).hasSize(1);
        assertThat(result.errorCode()).isZero();
        assertThat(ErrorCode.of(result.responses().getFirst().partitions().getFirst().errorCode()))
                .isEqualTo(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
    }

    @Test
    void describeDeniesGroupAssignedToUnauthorizedTopic() {
        var request = new ShareGroupDescribeRequest().groupIds(new ArrayList<>(List.of("g", "h")));
        var response = new ShareGroupDescribeResponse();
        for (String topic : List.of("t", "secret")) {
            var member = new Member();
            member.assignment().topicPartitions().add(new TopicPartitions().topicName(topic));
            var group = new DescribedGroup().groupId("reads " + topic);
            group.members().add(member);
            response.groups().add(group);
        }

        var result = checked(Apis.SHARE_GROUP_DESCRIBE, request).complete(response);

        assertThat(result.groups())
                .extracting(group -> group.groupId() + " " + ErrorCode.of(group.errorCode()))
                .containsExactly("reads t NONE", "reads secret TOPIC_AUTHORIZATION_FAILED");
    }
}
