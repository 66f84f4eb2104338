package dev.odradek.broker.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.peer.FakePeers;
import dev.odradek.broker.peer.PeerChannels;
import dev.odradek.broker.peer.PeerOutcome;
import dev.odradek.raft.driver.CommittedBatch;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.WriteTxnMarkersRequest;
import dev.odradek.wire.metadata.FenceBrokerRecord;
import dev.odradek.wire.metadata.RegisterBrokerRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class FencedBrokerDisconnectorTest {
    private static final String LISTENER = "PLAINTEXT";

    private final SimClock clock = new SimClock();
    private final SimTasks tasks = new SimTasks(clock, new Random(1));
    private final TaskQueue queue = tasks.queue("metadata", 100);
    private final MetadataCache view = new MetadataCache();
    private final MetadataPublisher publisher = new MetadataPublisher(queue, view, () -> 1);
    private final FakePeers peers = new FakePeers(tasks.queue("loop", 100));
    private final PeerChannels channels = new PeerChannels(peers, clock, 1);
    private final List<String> failures = new ArrayList<>();

    private void commit(long offset, Message record) {
        publisher.onCommitted(
                new CommittedBatch(
                        offset, offset, 1, 0, List.of(VersionedRecord.of(record, 0)), 100));
        tasks.runDue();
    }

    private static RegisterBrokerRecord broker(int id) {
        var record = new RegisterBrokerRecord().brokerId(id).brokerEpoch(id).fenced(false);
        record.endPoints()
                .add(
                        new RegisterBrokerRecord.BrokerEndpoint()
                                .name(LISTENER)
                                .host("host" + id)
                                .port(9092));
        return record;
    }

    private void sendRequest(int id) {
        channels.channel("test", new PeerAddress("host" + id, 9092))
                .send(
                        Apis.WRITE_TXN_MARKERS,
                        _ -> new WriteTxnMarkersRequest(),
                        30_000,
                        outcome -> {
                            assertThat(outcome).isInstanceOf(PeerOutcome.Failed.class);
                            failures.add(id + " seen fenced: " + isSeenFenced(id));
                        });
        tasks.runDue();
        peers.last().negotiateVersions(1, Apis.WRITE_TXN_MARKERS);
        tasks.runDue();
    }

    private boolean isSeenFenced(int id) {
        var broker = view.image().broker(id);
        return broker != null && broker.fenced();
    }

    @Test
    void failsInFlightRequestsToFencedBroker() {
        publisher.subscribe(new FencedBrokerDisconnector(LISTENER, publisher, channels));
        commit(0, broker(2));
        commit(1, broker(3));
        sendRequest(2);
        sendRequest(3);
        assertThat(failures).isEmpty();

        commit(2, new FenceBrokerRecord().id(3).epoch(3));

        assertThat(failures).containsExactly("3 seen fenced: true");
    }
}
