package dev.odradek.broker;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.controller.decision.Uuids;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.ExpireDelegationTokenOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.token.delegation.DelegationToken;
import org.jspecify.annotations.Nullable;

/// Resources that an admin creates and deletes while a request of another user is being authorized.
/// Each operation returns when the broker has published it, and fails if the resource was not in
/// the opposite state.
final class RacedResources {
    /// A topic that always exists and that every user may access.
    static final String SHARED_TOPIC = "shared";

    private static final Duration WAIT = Duration.ofSeconds(60);

    private final Admin admin;
    private final PlannedIds ids;
    private int count;

    /// The node's source of randomness. It lets a request carry a topic ID before the topic exists,
    /// as happens when a client has learned the ID from a broker with newer metadata.
    static final class PlannedIds implements RandomGenerator {
        private final Random random = new Random(1);
        private volatile long planned;

        @Override
        public long nextLong() {
            long value = planned;
            return value != 0 && Thread.currentThread().getName().endsWith("controller-1")
                    ? value
                    : random.nextLong();
        }
    }

    abstract static class Resource {
        String name;
        Uuid id;

        Resource(String name, Uuid id) {
            this.name = name;
            this.id = id;
        }

        abstract void create();

        abstract void delete();
    }

    RacedResources(Admin admin, PlannedIds ids) {
        this.admin = admin;
        this.ids = ids;
    }

    /// Returns a resource with a new name that does not exist yet.
    Resource next(ResourceType type) {
        String name = "raced-" + ++count + "-end";
        return switch (type) {
            case GROUP -> group(name);
            case TRANSACTIONAL_ID -> transactionalId(name);
            case USER, DELEGATION_TOKEN -> token(name);
            default -> topic(name);
        };
    }

    /// Returns the next value from which the controller derives a topic ID at the first attempt. It
    /// discards IDs that contain a dash, and would never get a different one from a constant value.
    private long nextSeed() {
        while (true) {
            long seed = ++count;
            var draws = new AtomicInteger();
            var others = new Random(1);
            var _ = new Uuids(() -> draws.incrementAndGet() <= 2 ? seed : others.nextLong()).next();
            if (draws.get() == 2) {
                return seed;
            }
        }
    }

    Resource topic(String topic) {
        long seed = nextSeed();
        return new Resource(topic, Uuid.fromString(new Uuids(() -> seed).next().toString())) {
            @Override
            void create() {
                ids.planned = seed;
                Uuid created =
                        await(
                                admin.createTopics(List.of(new NewTopic(name, 1, (short) 1)))
                                        .topicId(name));
                ids.planned = 0;
                assertThat(created).isEqualTo(id);
                awaitListed(name, true);
            }

            @Override
            void delete() {
                await(admin.deleteTopics(List.of(name)).all());
                awaitListed(name, false);
            }
        };
    }

    /// Checks that a topic does not exist at the controller, and is not about to be created.
    void assertNoTopic(String name) {
        var validateOnly = new CreateTopicsOptions().validateOnly(true);
        await(admin.createTopics(List.of(new NewTopic(name, 1, (short) 1)), validateOnly).all());
    }

    private void awaitListed(String topic, boolean listed) {
        long deadline = System.nanoTime() + WAIT.toNanos();
        while (await(admin.listTopics().names()).contains(topic) != listed) {
            assertThat(System.nanoTime() - deadline).as("%s is published", topic).isNegative();
        }
    }

    private Resource group(String group) {
        return new Resource(group, Uuid.ZERO_UUID) {
            @Override
            void create() {
                var offsets = Map.of(new TopicPartition(SHARED_TOPIC, 0), new OffsetAndMetadata(0));
                await(admin.alterConsumerGroupOffsets(name, offsets).all());
            }

            @Override
            void delete() {
                await(admin.deleteConsumerGroups(List.of(name)).all());
            }
        };
    }

    private Resource transactionalId(String transactionalId) {
        return new Resource(transactionalId, Uuid.ZERO_UUID) {
            @Override
            void create() {
                await(admin.fenceProducers(List.of(name)).all());
            }

            /// No API deletes a transactional ID, so this fences its current incarnation.
            @Override
            void delete() {
                create();
            }
        };
    }

    private Resource token(String placeholder) {
        return new Resource(placeholder, Uuid.ZERO_UUID) {
            private @Nullable DelegationToken token;

            @Override
            void create() {
                token = await(admin.createDelegationToken().delegationToken());
                name = token.tokenInfo().tokenId();
            }

            @Override
            void delete() {
                var now = new ExpireDelegationTokenOptions().expiryTimePeriodMs(-1);
                await(
                        admin.expireDelegationToken(requireNonNull(token).hmac(), now)
                                .expiryTimestamp());
            }
        };
    }

    private static <T> T await(Future<T> future) {
        try {
            return future.get(WAIT.toSeconds(), TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError(e);
        } catch (ExecutionException | TimeoutException e) {
            throw new AssertionError("An admin operation failed", e);
        }
    }
}
