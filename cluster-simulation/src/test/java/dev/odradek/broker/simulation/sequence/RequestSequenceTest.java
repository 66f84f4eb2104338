package dev.odradek.broker.simulation.sequence;

import dev.odradek.sim.Seeds;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/// A client cannot tell whether a broker works ahead. Each seed starts the same cluster twice, and
/// sends the same drawn requests on one connection: once one at a time, and once without waiting.
class RequestSequenceTest {
    private static final int SEEDS = 5;
    private static final int REQUESTS_MIN = 250;

    @Test
    void requestsSentAheadHaveTheResultsOfSequentialOnes() {
        Seeds.forEach(
                SEEDS,
                seed -> {
                    Transcript expected = run(seed, SequenceClient.Pace.ONE_AT_A_TIME);
                    run(seed, SequenceClient.Pace.AHEAD).assertSameAs(expected);
                });
    }

    /// Returns the responses to the sequence, followed by the final state.
    private static Transcript run(long seed, SequenceClient.Pace pace) {
        var random = new SplittableRandom(seed);
        try (var cluster = new SequenceCluster(seed, random.split())) {
            List<RequestFamily> families =
                    List.of(
                            new RecordRequests(cluster, random.split()),
                            new AdminRequests(cluster, random.split()),
                            new ClassicGroupRequests(cluster, random.split()),
                            new ConsumerGroupRequests(cluster, random.split()),
                            new ShareRequests(cluster, random.split()),
                            new TransactionRequests(cluster, random.split()));
            var steps = new Steps();
            while (steps.size() < REQUESTS_MIN) {
                RequestFamily family = families.get(random.nextInt(families.size()));
                do {
                    family.draw(steps);
                } while (random.nextBoolean());
            }
            var transcript = new Transcript();
            cluster.settle();
            SequenceClient.run(cluster, steps.toList(), pace, transcript);
            cluster.settle();
            for (RequestFamily family : families) {
                family.inspections().forEach(read -> transcript.add(read, cluster.call(read)));
            }
            return transcript;
        }
    }
}
