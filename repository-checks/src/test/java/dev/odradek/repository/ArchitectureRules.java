package dev.odradek.repository;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.AccessTarget.CodeUnitCallTarget;
import com.tngtech.archunit.core.domain.JavaCall;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.lang.ArchRule;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// The architecture rules. They apply to every package below `root`, so that a test can plant
/// violations below a different root and check that the rules fail.
///
/// @param root the package that takes the place of `dev.odradek`
record ArchitectureRules(String root) {
    /// The other areas that each area may depend on. A package that is not listed may depend on
    /// none.
    private static final Map<String, List<String>> ALLOWED_DEPENDENCIES =
            new TreeMap<>(
                    Map.ofEntries(
                            Map.entry("base", List.of()),
                            Map.entry("sim", List.of("base")),
                            Map.entry("wire", List.of("base")),
                            Map.entry("log", List.of("base", "wire")),
                            Map.entry("raft.record", List.of("base", "wire")),
                            Map.entry("raft.core", List.of("base.check", "raft.record", "wire")),
                            Map.entry(
                                    "raft.store",
                                    List.of("base", "wire", "log", "raft.record", "raft.core")),
                            Map.entry(
                                    "raft.driver",
                                    List.of(
                                            "base",
                                            "wire",
                                            "raft.record",
                                            "raft.core",
                                            "raft.store")),
                            Map.entry(
                                    "metadata",
                                    List.of("base", "wire", "raft.record", "raft.driver")),
                            Map.entry("balance", List.of("base", "wire", "metadata")),
                            Map.entry(
                                    "controller",
                                    List.of(
                                            "base",
                                            "wire",
                                            "raft.record",
                                            "raft.core",
                                            "raft.driver",
                                            "metadata",
                                            "balance")),
                            Map.entry("groups", List.of("base", "wire")),
                            Map.entry(
                                    "broker",
                                    List.of(
                                            "base",
                                            "wire",
                                            "log",
                                            "raft",
                                            "metadata",
                                            "balance",
                                            "controller",
                                            "groups"))));

    /// Areas without side effects. Time, randomness and responses are passed in as arguments.
    private static final List<String> PURE =
            List.of("raft.core", "raft.record", "metadata", "balance", "controller", "groups");

    /// Areas that run under simulation, and must therefore do all their I/O through `base`.
    private static final List<String> SIMULATED =
            List.of(
                    "log",
                    "raft",
                    "metadata",
                    "balance",
                    "controller",
                    "groups",
                    "broker.partition",
                    "broker.fetch",
                    "broker.load",
                    "broker.share",
                    "broker.tier",
                    "broker.registry",
                    "broker.peer",
                    "broker.client",
                    "broker.pipeline",
                    "broker.forward",
                    "broker.coordinator");

    /// A forbidden call and its replacement. An empty list of names means every method of the type.
    private record Ban(Class<?> owner, List<String> names, String replacement) {
        boolean forbids(CodeUnitCallTarget target) {
            return target.getOwner().isEquivalentTo(owner)
                    && (names.isEmpty() || names.contains(target.getName()));
        }
    }

    private static final String CLOCK = "take a dev.odradek.base.time.Clock";
    private static final String TIMER = "use dev.odradek.base.task.TaskQueue.schedule";
    private static final String TASKS = "take a queue or a pool from dev.odradek.base.task.Tasks";
    private static final String RANDOM = "take a java.util.random.RandomGenerator as an argument";

    private static final List<Ban> BANS =
            List.of(
                    new Ban(System.class, List.of("nanoTime", "currentTimeMillis"), CLOCK),
                    new Ban(java.time.Instant.class, List.of("now"), CLOCK),
                    new Ban(java.time.LocalDateTime.class, List.of("now"), CLOCK),
                    new Ban(
                            java.time.Clock.class,
                            List.of("systemUTC", "systemDefaultZone"),
                            CLOCK),
                    new Ban(Thread.class, List.of("sleep"), TIMER),
                    new Ban(java.util.Timer.class, List.of("<init>"), TIMER),
                    new Ban(
                            Thread.class,
                            List.of("<init>", "ofPlatform", "ofVirtual", "startVirtualThread"),
                            TASKS),
                    new Ban(java.util.concurrent.Executors.class, List.of(), TASKS),
                    new Ban(
                            java.util.concurrent.ThreadPoolExecutor.class,
                            List.of("<init>"),
                            TASKS),
                    new Ban(java.util.concurrent.ForkJoinPool.class, List.of(), TASKS),
                    new Ban(
                            java.util.concurrent.CompletableFuture.class,
                            List.of(
                                    "supplyAsync",
                                    "runAsync",
                                    "orTimeout",
                                    "completeOnTimeout",
                                    "delayedExecutor"),
                            TASKS),
                    new Ban(java.util.Random.class, List.of("<init>"), RANDOM),
                    new Ban(java.util.SplittableRandom.class, List.of("<init>"), RANDOM),
                    new Ban(java.security.SecureRandom.class, List.of("<init>"), RANDOM),
                    new Ban(java.util.concurrent.ThreadLocalRandom.class, List.of(), RANDOM),
                    new Ban(java.util.UUID.class, List.of("randomUUID"), RANDOM),
                    new Ban(Math.class, List.of("random"), RANDOM));

    /// Classes at the boundary of the system, with the types whose banned methods they may call.
    private static final Map<String, Set<Class<?>>> BOUNDARY_EXEMPTIONS =
            Map.ofEntries(
                    // Creates the random source of the process and the shutdown hook that runs on
                    // SIGTERM.
                    Map.entry(
                            "broker.Main", Set.of(java.security.SecureRandom.class, Thread.class)),
                    // Replaces the threads of real event loops, which simulations do not have.
                    Map.entry("broker.net.loop.LoopWatchdog", Set.of(Thread.class)),
                    // One-off command-line tools, which need unpredictable IDs and salts.
                    Map.entry(
                            "broker.storage.DirectoryIds",
                            Set.of(java.security.SecureRandom.class)),
                    Map.entry("broker.check.NodeCheck", Set.of(java.security.SecureRandom.class)),
                    Map.entry(
                            "broker.mirror.cli.MirrorTool",
                            Set.of(java.security.SecureRandom.class)),
                    Map.entry("broker.health.HealthTool", Set.of(java.security.SecureRandom.class)),
                    Map.entry(
                            "broker.recover.RecoverTool", Set.of(java.security.SecureRandom.class)),
                    Map.entry(
                            "broker.restore.RestoreTool", Set.of(java.security.SecureRandom.class)),
                    Map.entry(
                            "broker.storage.StorageTool", Set.of(java.security.SecureRandom.class)),
                    // These run seeds on all processors, for a given wall-clock time.
                    Map.entry("sim.SeedSweep", Set.of(System.class, Thread.class)),
                    Map.entry("sim.Seeds", Set.of(System.class)),
                    // A client of the node that only the build runs.
                    Map.entry("broker.training.TrainingTraffic", Set.of(System.class)));

    /// Types that access files or sockets directly.
    private static final Set<String> FILES_AND_SOCKETS =
            Set.of(
                    "java.nio.file.Files",
                    "java.nio.channels.FileChannel",
                    "java.nio.channels.AsynchronousFileChannel",
                    "java.io.File",
                    "java.io.FileReader",
                    "java.io.FileWriter",
                    "java.io.FileInputStream",
                    "java.io.FileOutputStream",
                    "java.io.RandomAccessFile",
                    "java.net.Socket",
                    "java.net.ServerSocket",
                    "java.net.DatagramSocket",
                    "java.net.http.HttpClient",
                    "java.nio.channels.Selector",
                    "java.nio.channels.SocketChannel",
                    "java.nio.channels.ServerSocketChannel",
                    "java.nio.channels.DatagramChannel");

    List<ArchRule> all() {
        var rules = new ArrayList<ArchRule>();
        rules.addAll(areaDependencies());
        rules.addAll(brokerModuleDependencies());
        rules.add(everyClassHasAnArea());
        rules.addAll(noCycles());
        rules.add(onlyStoreUsesLog());
        rules.add(heartbeatProtocolsAreIndependent());
        rules.addAll(purity());
        rules.addAll(loggingRules());
        rules.addAll(noDirectIo());
        rules.addAll(bans());
        rules.addAll(libraries());
        return rules;
    }

    private List<ArchRule> areaDependencies() {
        var rules = new ArrayList<ArchRule>();
        ALLOWED_DEPENDENCIES.forEach((area, allowed) -> {
            var visible = new ArrayList<>(allowed);
            visible.add(area);
            rules.add(
                    noClasses()
                            .that(resideInAPackage(below(area)))
                            .should()
                            .dependOnClassesThat(ours().and(not(resideIn(visible))))
                            .because(
                                    area
                                            + " may depend only on "
                                            + allowed
                                            + ": move the shared code down, or pass it in"
                                            + " through an interface of "
                                            + area));
        });
        return rules;
    }

    private List<ArchRule> brokerModuleDependencies() {
        var rules = new ArrayList<ArchRule>();
        for (BrokerModule module : BrokerModule.values()) {
            rules.add(
                    noClasses()
                            .that(resideIn(module.packages()))
                            .and(not(resideIn(module.foreignSubpackages())))
                            .should()
                            .dependOnClassesThat(ours().and(not(resideIn(module.visible()))))
                            .because(
                                    module.folder()
                                            + " may use only the modules below it (BrokerModule): move the"
                                            + " shared class down, or pass it in through an interface"));
        }
        return rules;
    }

    private ArchRule everyClassHasAnArea() {
        var areas = new ArrayList<>(ALLOWED_DEPENDENCIES.keySet());
        return noClasses()
                .that(ours().and(not(resideIn(areas))))
                .should()
                .bePublic()
                .orShould()
                .bePackagePrivate()
                .because("a new package needs a line in ArchitectureRules.ALLOWED_DEPENDENCIES");
    }

    private List<ArchRule> noCycles() {
        return List.of(
                slices().matching(root + ".(*)..").should().beFreeOfCycles(),
                slices().matching(root + ".broker.(*)..").should().beFreeOfCycles(),
                slices().matching(root + ".broker.(*).(*)..").should().beFreeOfCycles(),
                slices().matching(root + ".raft.(*)..").should().beFreeOfCycles(),
                slices().matching(root + ".controller.(*)..").should().beFreeOfCycles(),
                slices().matching(root + ".groups.(*)..").should().beFreeOfCycles(),
                slices().matching(root + ".log.(*)..").should().beFreeOfCycles());
    }

    private ArchRule heartbeatProtocolsAreIndependent() {
        return slices().matching(root + ".groups.(consumer|share|streams)..")
                .should()
                .notDependOnEachOther()
                .because("their common parts belong in groups.heartbeat");
    }

    private ArchRule onlyStoreUsesLog() {
        return noClasses()
                .that(resideIn(List.of("raft", "metadata", "balance", "controller")))
                .and(not(resideIn(List.of("raft.store"))))
                .should()
                .dependOnClassesThat(resideIn(List.of("log")))
                .because("only raft.store may access the log for the metadata quorum");
    }

    private List<ArchRule> purity() {
        return List.of(
                noClasses()
                        .that(resideIn(PURE))
                        .should()
                        .dependOnClassesThat(
                                resideInAnyPackage(
                                        "java.net..",
                                        "java.nio.channels..",
                                        "java.util.concurrent.."))
                        .because(
                                "decision logic is single-threaded and does no I/O: return"
                                        + " values, and let the driver or the broker act on"
                                        + " them"),
                noClasses()
                        .that(resideIn(List.of("raft.core", "groups")))
                        .should()
                        .dependOnClassesThat(
                                resideIn(
                                        List.of("base.disk", "base.task", "base.time", "base.net")))
                        .because("time and tasks are passed as arguments: take `long nowMs`"));
    }

    private List<ArchRule> loggingRules() {
        return List.of(
                noClasses()
                        .that(
                                resideIn(
                                        List.of(
                                                "raft.core",
                                                "raft.record",
                                                "metadata",
                                                "balance",
                                                "groups")))
                        .should()
                        .dependOnClassesThat(
                                resideInAnyPackage("org.slf4j..", "java.util.logging.."))
                        .because(
                                "this code runs thousands of times in a simulation: return what"
                                        + " happened, and let the caller log it"),
                noClasses()
                        .that(ours())
                        .and(not(resideIn(List.of("broker.logging"))))
                        .should()
                        .dependOnClassesThat(resideInAPackage("java.util.logging.."))
                        .because(
                                "logging goes through org.slf4j, and only broker.logging"
                                        + " bridges it to java.util.logging"));
    }

    private List<ArchRule> noDirectIo() {
        var directIo =
                new DescribedPredicate<JavaClass>("access files or sockets directly") {
                    @Override
                    public boolean test(JavaClass type) {
                        return FILES_AND_SOCKETS.contains(type.getName());
                    }
                };
        return List.of(
                noClasses()
                        .that(resideIn(SIMULATED))
                        .should()
                        .dependOnClassesThat(directIo)
                        .because(
                                "files are accessed through dev.odradek.base.disk.Disk, and"
                                        + " other nodes through interfaces that the broker"
                                        + " passes in"),
                noClasses()
                        .that(ours())
                        .and(
                                not(
                                        resideIn(
                                                List.of(
                                                        "base",
                                                        // sendfile needs the channel of an open
                                                        // lease.
                                                        "broker.net",
                                                        // Properties are read before a Disk exists.
                                                        "broker.config",
                                                        // Logging must not depend on the health of
                                                        // a log directory.
                                                        "broker.logging",
                                                        // Plug-ins are loaded from the class path.
                                                        "broker.plugin",
                                                        // Inspects the JVM's files and /proc.
                                                        "broker.check",
                                                        // A tool that runs before the node.
                                                        "broker.kubernetes",
                                                        // A client that the build runs.
                                                        "broker.training",
                                                        // Reads Kafka's message definitions during
                                                        // the build.
                                                        "wire.generator"))))
                        // Collect log files, and probe the other voters.
                        .and(not(resideIn(List.of("broker.health"))))
                        .and(not(exactly("broker.recover.RecoverTool")))
                        // Tests a lock without taking it, which Disk cannot do.
                        .and(not(exactly("broker.verify.Target")))
                        // These start JVMs with planted bugs, and read class files.
                        .and(not(resideIn(List.of("sim.planted", "sim.mutation"))))
                        // The JDK's HTTPS client takes its TLS settings as a socket factory.
                        .and(not(exactly("broker.security.tls.ExternalTlsSocketFactory")))
                        .should()
                        .dependOnClassesThat(directIo)
                        .because("files are accessed through dev.odradek.base.disk.Disk"),
                noClasses()
                        .that(ours())
                        .and(not(resideIn(List.of("base"))))
                        .and(not(exactly("broker.Main")))
                        .and(not(exactly("broker.check.NodeCheck")))
                        .and(not(exactly("broker.health.HealthTool")))
                        .and(not(exactly("broker.mirror.cli.MirrorTool")))
                        .and(not(exactly("broker.recover.RecoverTool")))
                        .and(not(exactly("broker.restore.OrphansTool")))
                        .and(not(exactly("broker.restore.RestoreTool")))
                        .and(not(exactly("broker.storage.StorageTool")))
                        .and(not(exactly("broker.verify.VerifyTool")))
                        .should()
                        .callMethodWhere(
                                call(
                                        "create the real clock, disk or tasks",
                                        target ->
                                                Set.of("RealDisk", "ThreadTasks")
                                                                .contains(
                                                                        target.getOwner()
                                                                                .getSimpleName())
                                                        || target.getFullName()
                                                                .equals(
                                                                        root
                                                                                + ".base.time.Clock.system()")))
                        .because(
                                "the real implementations are created once, in Main, and passed"
                                        + " down"));
    }

    private List<ArchRule> bans() {
        var rules = new ArrayList<ArchRule>();
        for (Ban ban : BANS) {
            DescribedPredicate<JavaClass> exempt = resideIn(List.of("base"));
            for (Map.Entry<String, Set<Class<?>>> entry : BOUNDARY_EXEMPTIONS.entrySet()) {
                if (entry.getValue().contains(ban.owner())) {
                    exempt = exempt.or(exactly(entry.getKey()));
                }
            }
            rules.add(
                    noClasses()
                            .that(ours().and(not(exempt)))
                            .should()
                            .callCodeUnitWhere(
                                    call(
                                            "is "
                                                    + ban.owner().getSimpleName()
                                                    + "."
                                                    + (ban.names().isEmpty() ? "*" : ban.names()),
                                            ban::forbids))
                            .because("only base may call this directly: " + ban.replacement()));
        }
        rules.add(
                noClasses()
                        .that(ours())
                        .and(not(resideIn(List.of("base"))))
                        // Netty needs its own kind of thread for event loops.
                        .and(not(exactly("broker.net.loop.DetachingLoop$Runner")))
                        .should()
                        .beAssignableTo(Thread.class)
                        .because("only base may create threads: " + TASKS));
        return rules;
    }

    private List<ArchRule> libraries() {
        return List.of(
                noClasses()
                        .that(ours())
                        .and(not(resideIn(List.of("broker.net"))))
                        .should()
                        .dependOnClassesThat(
                                resideInAnyPackage(
                                        "io.netty.channel..",
                                        "io.netty.bootstrap..",
                                        "io.netty.handler.."))
                        .because(
                                "channels and pipelines are confined to broker.net; elsewhere"
                                        + " an event loop is a TaskQueue and bytes are a"
                                        + " ByteBuf"),
                noClasses()
                        .that(ours())
                        .and(not(resideIn(List.of("base"))))
                        .should()
                        .dependOnClassesThat(resideInAPackage("com.github.benmanes.caffeine.."))
                        .because("use base.cache.BoundedCache, which is safe to simulate"),
                noClasses()
                        .that(ours())
                        .and(not(resideIn(List.of("broker.plugin.kafka"))))
                        .should()
                        .dependOnClassesThat(resideInAPackage("org.apache.kafka.."))
                        .because(
                                "Apache Kafka is never on the broker's class path: plug-ins are"
                                        + " accessed through broker.plugin"),
                noClasses()
                        .that(ours())
                        .and(not(resideIn(List.of("broker.security.sasl.oauth"))))
                        .should()
                        .dependOnClassesThat(resideInAPackage("org.jose4j.."))
                        .because("only a node that uses OAUTHBEARER should load it"),
                noClasses()
                        .that(ours())
                        .and(not(resideIn(List.of("broker.s3"))))
                        .should()
                        .dependOnClassesThat(
                                resideIn(List.of("broker.s3"))
                                        .or(resideInAPackage("software.amazon..")))
                        .because("the S3 client is not on the broker's class path"),
                noClasses()
                        .that(ours())
                        .and(not(resideIn(List.of("broker.schema"))))
                        .should()
                        .dependOnClassesThat(
                                resideIn(List.of("broker.schema"))
                                        .or(
                                                resideInAnyPackage(
                                                        "org.apache.avro..",
                                                        "com.google.protobuf..",
                                                        "com.squareup..",
                                                        "com.networknt..")))
                        .because("Avro and Protobuf are not on the broker's class path"),
                noClasses()
                        .that(ours())
                        .and(not(resideIn(List.of("broker.plugin.log4j"))))
                        .should()
                        .dependOnClassesThat(resideInAPackage("org.apache.logging.log4j.."))
                        .because("only a node with a custom logging configuration should load it"));
    }

    private DescribedPredicate<JavaClass> ours() {
        return resideInAPackage(root + "..");
    }

    private DescribedPredicate<JavaClass> resideIn(List<String> areas) {
        return resideInAnyPackage(areas.stream().map(this::below).toArray(String[]::new))
                .as("reside in " + areas);
    }

    private DescribedPredicate<JavaClass> exactly(String name) {
        String full = root + "." + name;
        return new DescribedPredicate<>("are " + name) {
            @Override
            public boolean test(JavaClass type) {
                return type.getName().equals(full) || type.getName().startsWith(full + "$");
            }
        };
    }

    private String below(String area) {
        return root + "." + area + "..";
    }

    private static <T> DescribedPredicate<T> not(DescribedPredicate<T> predicate) {
        return DescribedPredicate.not(predicate);
    }

    private interface TargetTest {
        boolean forbids(CodeUnitCallTarget target);
    }

    private static DescribedPredicate<JavaCall<?>> call(String description, TargetTest test) {
        return new DescribedPredicate<>(description) {
            @Override
            public boolean test(JavaCall<?> call) {
                return test.forbids(call.getTarget());
            }
        };
    }

    static List<String> areas() {
        return List.copyOf(ALLOWED_DEPENDENCIES.keySet());
    }
}
