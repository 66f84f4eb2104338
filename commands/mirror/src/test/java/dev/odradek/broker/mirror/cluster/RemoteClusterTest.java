package dev.odradek.broker.mirror.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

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

    private CompletableFuture<RemoteMetadata> refresh() {
        var view = cluster.refresh();
        loop.runFor(600_000);
        return view;
    }
}
