package dev.odradek.broker.sizes;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.sizes.RequestShape.Key;
import dev.odradek.broker.sizes.RequestShape.Stretch;
import dev.odradek.broker.sizes.Tenant.Outcome;
import dev.odradek.wire.Api;
import dev.odradek.wire.ApiKey;
import dev.odradek.wire.message.Apis;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Lets a [Tenant] send each API of a broker to a node whose heap is half full. Each string and
/// list in turn is as large as the node accepts, and every request has new names. The node must
/// survive, and its heap must level off. `-Dodradek.sizes.apis=<regex>` selects APIs; all of them
/// take ten minutes.
@Tag("long")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SentRequestsHeapTest {
    private static final int HEAP_MB = 128;
    private static final long MIB = 1 << 20;
    private static final int ROUNDS_MAX = 12;

    /// The first attempt for a list exceeds what this heap can take.
    private static final int ENTRIES_MAX = 70_000;

    private static final int LIST_BYTES_MAX = 8 << 20;

    /// Repeating the longest string this often sends 3 MB.
    private static final int REPETITIONS = 100;

    private static final int STRING_BYTES_MAX = Short.MAX_VALUE;

    /// The APIs that create producers, groups and transactional IDs, whose limits this node lacks.
    private static final String UNBOUNDED =
            "JOIN_GROUP|.*GROUP_HEARTBEAT|.*OFFSET_COMMIT|INIT_PRODUCER_ID|ALTER_SHARE_GROUP_OFFSETS";

    /// The APIs that leave something behind only if they succeed.
    private static final String MUST_SUCCEED =
            "PRODUCE|FETCH|SHARE_FETCH|API_VERSIONS|CREATE_(TOPICS|DELEGATION_TOKEN)|.*ALTER_CONFIGS|GET_TELEMETRY_SUBSCRIPTIONS";

    @TempDir private static Path root = Path.of("");

    private @Nullable HalfFullNode shared;

    /// Requests that are repeated in each round.
    private record Series(RequestShape shape, Stretch stretch, int times, boolean hasNewClientIds) {
        Series(RequestShape shape, Stretch stretch) {
            this(shape, stretch, 1, false);
        }
    }

    private record HalfFullNode(Site site, SizedProcess process, Tenant tenant) {
        static HalfFullNode start() throws Exception {
            Site site = Site.in(Files.createTempDirectory(root, "node"));
            var process = SizedProcess.withHeap(site, HEAP_MB);
            try (var population = new Population(site)) {
                process.fillHalf(population, HEAP_MB);
                return new HalfFullNode(site, process, new Tenant(site));
            } catch (Exception | AssertionError e) {
                process.close();
                throw e;
            }
        }
    }

    static List<Api<?, ?>> apis() {
        String selected =
                System.getProperty("odradek.sizes.apis", "PRODUCE|FETCH|METADATA|JOIN_GROUP");
        return Apis.all().stream()
                .filter(api -> api.listeners().contains(Api.Listener.BROKER))
                .filter(api -> api.key().name().matches(selected))
                .toList();
    }

    @AfterAll
    void stopNode() throws IOException {
        HalfFullNode node = shared;
        shared = null;
        if (node != null) {
            node.tenant().close();
            node.process().close();
        }
    }

    @ParameterizedTest
    @MethodSource("apis")
    void heapLevelsOff(Api<?, ?> api) throws Exception {
        if (shared == null) {
            shared = HalfFullNode.start();
        }
        boolean isReusable = false;
        try {
            isReusable = keptBytes(requireNonNull(shared), api) < 4 * MIB;
        } finally {
            if (!isReusable) {
                stopNode();
            }
        }
    }

    private static long keptBytes(HalfFullNode node, Api<?, ?> api) throws Exception {
        long startBytes = node.process().liveBytes();
        var kept = new ArrayList<Long>(List.of(0L));
        List<Series> round = explore(node.tenant(), api);
        while (true) {
            try (Wire wire = node.site().connect()) {
                wire.await(Calls.produce(Population.PROBE, 1, -1, System.currentTimeMillis()));
            }
            long beforeBytes = kept.getLast();
            kept.add(node.process().liveBytes() - startBytes);
            System.out.printf("%s: %d series have left %s bytes%n", api, round.size(), kept);
            if (kept.getLast() - beforeBytes < MIB || api.key().name().matches(UNBOUNDED)) {
                return kept.getLast();
            }
            assertThat(kept).as("the heap after each round of %s", api).hasSizeLessThan(ROUNDS_MAX);
            for (Series series : round) {
                send(node.tenant(), series);
            }
        }
    }

    /// Sends the first round, which finds the largest sizes. Older versions contribute only the
    /// fields that the newer ones lack.
    private static List<Series> explore(Tenant tenant, Api<?, ?> api) throws Exception {
        var round = new ArrayList<Series>();
        Set<String> known = new HashSet<>();
        boolean hasSucceeded = false;
        for (int version = api.highestVersion(); version >= api.lowestLegacyVersion(); version--) {
            var shape = new RequestShape(api, version, tenant.ordinary());
            var repeated = new ArrayList<Series>();
            if (version == api.highestVersion() && api.key() != ApiKey.DELETE_TOPICS) {
                repeated.add(new Series(shape, Stretch.NONE, REPETITIONS, true));
            }
            for (Key key : shape.keys()) {
                if (known.add(key.path())) {
                    hasSucceeded |= explore(tenant, shape, key, round);
                    var longest = new Stretch(key.path(), Tenant.PREFIX, STRING_BYTES_MAX, "", 1);
                    repeated.add(new Series(shape, longest, REPETITIONS, false));
                }
            }
            for (Series series : repeated) {
                hasSucceeded |= send(tenant, series) == Outcome.ACCEPTED;
            }
            round.addAll(repeated);
        }
        if (api.key().name().matches(MUST_SUCCEED)) {
            assertThat(hasSucceeded).as("%s has succeeded; see OrdinaryValues", api).isTrue();
        }
        return round;
    }

    /// Fills each list around a key, with the longest values, valid topic names and denied names.
    ///
    /// @return whether any request was accepted
    private static boolean explore(Tenant tenant, RequestShape shape, Key key, List<Series> round)
            throws IOException {
        boolean hasSucceeded = false;
        for (String list : key.lists()) {
            var stretches = new ArrayList<Stretch>();
            stretches.add(
                    new Stretch(key.path(), Tenant.PREFIX, key.hasLength() ? 200 : 1, list, 1));
            if (key.hasLength()) {
                stretches.add(new Stretch(key.path(), Tenant.PREFIX, STRING_BYTES_MAX, list, 1));
                stretches.add(new Stretch(key.path(), "other", STRING_BYTES_MAX, list, 1));
            }
            for (Stretch stretch : stretches) {
                hasSucceeded |= findLargest(tenant, shape, stretch, round);
            }
        }
        return hasSucceeded;
    }

    /// Adds the longest list that gets a response, and the longest that gets no error.
    private static boolean findLargest(
            Tenant tenant, RequestShape shape, Stretch single, List<Series> round)
            throws IOException {
        boolean canSucceed = send(tenant, new Series(shape, single)) == Outcome.ACCEPTED;
        Outcome last = Outcome.CLOSED;
        for (int entries = Math.min(ENTRIES_MAX, LIST_BYTES_MAX / single.length());
                entries > 1 && last != Outcome.ACCEPTED && (canSucceed || last == Outcome.CLOSED);
                entries = last == Outcome.CLOSED ? entries * 3 / 5 : entries / 3) {
            var series = new Series(shape, single.withEntries(entries));
            Outcome outcome = send(tenant, series);
            if (outcome != last) {
                round.add(series);
            }
            last = outcome;
        }
        return canSucceed;
    }

    /// @return the best outcome
    private static Outcome send(Tenant tenant, Series series) throws IOException {
        Outcome best = Outcome.CLOSED;
        for (int i = 0; i < series.times(); i++) {
            String clientId =
                    series.hasNewClientIds()
                            ? RequestShape.newName("client", STRING_BYTES_MAX)
                            : "client";
            Outcome outcome = tenant.send(series.shape(), series.stretch(), clientId);
            best = outcome.compareTo(best) > 0 ? outcome : best;
        }
        return best;
    }
}
