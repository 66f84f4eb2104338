package dev.odradek.broker.console.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.metadata.ClusterImage;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.OffsetFetchResponse;
import dev.odradek.wire.message.OffsetFetchResponse.OffsetFetchResponseGroup;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GroupOffsetsClientTest {
    private static GroupOffsetsClient.Fetched fetchedWith(ErrorCode error) {
        var response = new OffsetFetchResponse();
        response.groups()
                .add(new OffsetFetchResponseGroup().groupId("failed").errorCode(error.code()));
        response.groups().add(new OffsetFetchResponseGroup().groupId("healthy"));
        return GroupOffsetsClient.read(response, ClusterImage.EMPTY);
    }

    @ParameterizedTest
    @CsvSource({
        "COORDINATOR_LOAD_IN_PROGRESS, true",
        "NOT_COORDINATOR, true",
        "GROUP_ID_NOT_FOUND, false",
        "GROUP_AUTHORIZATION_FAILED, false"
    })
    void reportsMissingOffsetsOfGroupsThatTheUserShouldSee(ErrorCode error, boolean isIncomplete) {
        GroupOffsetsClient.Fetched fetched = fetchedWith(error);

        assertThat(fetched.positions()).containsOnlyKeys("healthy");
        assertThat(fetched.isIncomplete()).isEqualTo(isIncomplete);
    }

    @Test
    void explainsThatTheCoordinatorIsLoading() {
        assertThatThrownBy(() -> fetchedWith(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS).of("failed"))
                .hasMessageContainingAll("coordinator is still loading", "try again");
    }
}
