package dev.odradek.broker.mirror.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.wire.ApiKey;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.CreateTopicsRequest;
import java.util.ArrayList;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RemoteClusterTest {
    private final VirtualLoop loop = new VirtualLoop();
    private final ModelCluster model = new ModelCluster(loop, true);
    private final RemoteCluster cluster = model.connect();

    @Test
    void rejectedCredentialsArePermanentEvenIfAnotherBrokerIsDown() {
        model.rejectsCredentials = true;
        model.unreachable.add(2);
        assertThat(refresh().exceptionNow())
                .hasMessageContaining("wrong password")
                .matches(failure -> !MirrorException.isRetriable(failure));
    }

    @Test
    void retriesCredentialsThatHaveWorked() {
        assertThat(refresh()).isCompleted();
        model.rejectsCredentials = true;
        assertThat(refresh().exceptionNow()).matches(MirrorException::isRetriable);
        model.rejectsCredentials = false;
        assertThat(refresh()).isCompleted();
    }

    @Test
    void movesOnFromABootstrapServerWithoutMetadata() {
        model.starting.add(1);
        assertThat(refresh().exceptionNow()).hasMessageContaining("no live broker");
        assertThat(refresh()).isCompleted();
    }

    @Test
    void triesFewBrokersOfAnUnreachableClusterAndOthersNextTime() {
        model.brokers = 30;
        assertThat(refresh()).isCompleted();
        IntStream.rangeClosed(1, 30).forEach(model.unreachable::add);
        model.requests.clear();
        assertThat(refresh()).isCompletedExceptionally();
        assertThat(model.requests).hasSizeLessThanOrEqualTo(5);
        model.unreachable.remove(4);
        assertThat(refresh()).isCompleted();
    }

    @Test
    void silentFirstBootstrapServerCostsLessThanASecond() {
        model.unreachable.add(1);
        assertThat(withinASecond(cluster.refresh())).isCompleted();
    }

    @Test
    void brokerThatFallsSilentCostsLessThanASecondOnce() {
        for (int i = 0; i < 3; i++) {
            assertThat(refresh()).isCompleted();
        }
        model.unreachable.add(1);
        model.requests.clear();
        for (int i = 0; i < 4; i++) {
            assertThat(withinASecond(cluster.refresh())).isCompleted();
        }
        assertThat(model.requests).hasSize(5);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void sendsAWriteOnceToABrokerThatHasResponded(int silent) {
        var target = new ModelCluster(loop, false);
        target.unreachable.add(silent);
        RemoteCluster client = target.connect();
        assertThat(withinASecond(client.refresh())).isCompleted();

        var written = client.sendToAny(Apis.CREATE_TOPICS, _ -> new CreateTopicsRequest());

        assertThat(withinASecond(written)).isCompleted();
        assertThat(target.requests).containsOnlyOnce(ApiKey.CREATE_TOPICS);
    }

    @Test
    void sendsAReadThatIsSlowEverywhereToTwoBrokers() {
        var reachability = new BrokerReachability();
        var brokers =
                IntStream.range(0, 5).mapToObj(port -> new PeerAddress("model", port)).toList();
        brokers.forEach(reachability::onResponse);
        var sent = new ArrayList<PeerAddress>();

        var result =
                new AnyBrokerCall<PeerAddress>(
                                loop,
                                reachability,
                                brokers,
                                true,
                                broker -> {
                                    sent.add(broker);
                                    var response = new CompletableFuture<PeerAddress>();
                                    loop.schedule(5_000, () -> response.complete(broker));
                                    return response;
                                })
                        .start();
        loop.runFor(60_000);

        assertThat(result).isCompletedWithValue(brokers.getFirst());
        assertThat(sent).hasSize(2);
    }

    private <T> CompletableFuture<T> withinASecond(CompletableFuture<T> call) {
        loop.runFor(1_000);
        return call;
    }

    private CompletableFuture<RemoteMetadata> refresh() {
        var view = cluster.refresh();
        loop.runFor(600_000);
        return view;
    }
}
