package dev.odradek.broker.metrics.text;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryUsage;
import java.util.List;
import java.util.function.ToLongFunction;

/// Writes JVM and process metrics under the names of the Prometheus JMX exporter. Metrics that
/// require stopping all threads, such as thread states, are omitted.
final class JvmText {
    private static final double MS = 1e3;
    private static final double NANOS = 1e9;

    private JvmText() {}

    /// A memory size that is reported for the heap, the non-heap area and each pool.
    private record Size(String name, String help, ToLongFunction<MemoryUsage> of) {}

    private static final List<Size> SIZES =
            List.of(
                    new Size("used", "Used memory in bytes", MemoryUsage::getUsed),
                    new Size("committed", "Committed memory in bytes", MemoryUsage::getCommitted),
                    new Size(
                            "max", "Maximum memory in bytes; -1 if unlimited", MemoryUsage::getMax),
                    new Size("init", "Initial memory in bytes", MemoryUsage::getInit));

    static void write(TextWriter out) {
        gauge(out, "odradek_heap_occupancy_ratio", "Share of the old generation that is in use")
                .add(HeapOccupancy.measure());
        memory(out);
        collections(out);
        threadsAndClasses(out);
        process(out);
    }

    private static void memory(TextWriter out) {
        var memory = ManagementFactory.getMemoryMXBean();
        MemoryUsage heap = memory.getHeapMemoryUsage();
        MemoryUsage rest = memory.getNonHeapMemoryUsage();
        for (Size size : SIZES) {
            var family = gauge(out, "jvm_memory_" + size.name() + "_bytes", size.help(), "area");
            family.add(size.of().applyAsLong(heap), "heap");
            family.add(size.of().applyAsLong(rest), "nonheap");
        }
        List<MemoryPoolMXBean> pools = ManagementFactory.getMemoryPoolMXBeans();
        for (Size size : SIZES) {
            var family =
                    gauge(out, "jvm_memory_pool_" + size.name() + "_bytes", size.help(), "pool");
            for (MemoryPoolMXBean pool : pools) {
                MemoryUsage usage = pool.getUsage();
                if (usage != null) {
                    family.add(size.of().applyAsLong(usage), pool.getName());
                }
            }
        }
        List<BufferPoolMXBean> buffers =
                ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class);
        var used =
                gauge(
                        out,
                        "jvm_buffer_pool_used_bytes",
                        "Memory used by the buffer pool in bytes",
                        "pool");
        buffers.forEach(pool -> used.add(pool.getMemoryUsed(), pool.getName()));
        var capacity =
                gauge(
                        out,
                        "jvm_buffer_pool_capacity_bytes",
                        "Total capacity of the buffer pool in bytes",
                        "pool");
        buffers.forEach(pool -> capacity.add(pool.getTotalCapacity(), pool.getName()));
        var count =
                gauge(out, "jvm_buffer_pool_used_buffers", "Number of buffers in the pool", "pool");
        buffers.forEach(pool -> count.add(pool.getCount(), pool.getName()));
    }

    private static void collections(TextWriter out) {
        String name = "jvm_gc_collection_seconds";
        out.bytes(
                MetricFamily.heading(
                        name, SeriesType.SUMMARY, "Time spent in garbage collection in seconds"));
        var count = new LineTemplate(name + "_count", List.of("gc"), "");
        var sum = new LineTemplate(name + "_sum", List.of("gc"), "");
        for (GarbageCollectorMXBean each : ManagementFactory.getGarbageCollectorMXBeans()) {
            count.write(out, each.getCollectionCount(), each.getName());
            sum.write(out, each.getCollectionTime() / MS, each.getName());
        }
    }

    private static void threadsAndClasses(TextWriter out) {
        var threads = ManagementFactory.getThreadMXBean();
        gauge(out, "jvm_threads_current", "Current number of threads")
                .add(threads.getThreadCount());
        gauge(out, "jvm_threads_daemon", "Current number of daemon threads")
                .add(threads.getDaemonThreadCount());
        gauge(out, "jvm_threads_peak", "Peak number of threads").add(threads.getPeakThreadCount());
        counter(out, "jvm_threads_started_total", "Total number of threads started")
                .add(threads.getTotalStartedThreadCount());
        var classes = ManagementFactory.getClassLoadingMXBean();
        gauge(out, "jvm_classes_currently_loaded", "Number of classes currently loaded")
                .add(classes.getLoadedClassCount());
        counter(out, "jvm_classes_loaded_total", "Total number of classes loaded")
                .add(classes.getTotalLoadedClassCount());
        new MetricFamily(
                        out,
                        "jvm_runtime_info",
                        SeriesType.GAUGE,
                        "Java runtime version and vendor",
                        "version",
                        "vendor",
                        "runtime")
                .add(
                        1,
                        System.getProperty("java.runtime.version", ""),
                        System.getProperty("java.vm.vendor", ""),
                        System.getProperty("java.runtime.name", ""));
    }

    private static void process(TextWriter out) {
        gauge(out, "process_start_time_seconds", "Process start time in seconds since the epoch")
                .add(ManagementFactory.getRuntimeMXBean().getStartTime() / MS);
        if (ManagementFactory.getOperatingSystemMXBean()
                instanceof UnixOperatingSystemMXBean system) {
            counter(out, "process_cpu_seconds_total", "User and system CPU time in seconds")
                    .add(system.getProcessCpuTime() / NANOS);
            gauge(out, "process_open_fds", "Number of open file descriptors")
                    .add(system.getOpenFileDescriptorCount());
            gauge(out, "process_max_fds", "Maximum number of open file descriptors")
                    .add(system.getMaxFileDescriptorCount());
        }
    }

    private static MetricFamily gauge(TextWriter out, String name, String help, String... labels) {
        return new MetricFamily(out, name, SeriesType.GAUGE, help, labels);
    }

    private static MetricFamily counter(TextWriter out, String name, String help) {
        return new MetricFamily(out, name, SeriesType.COUNTER, help);
    }
}
