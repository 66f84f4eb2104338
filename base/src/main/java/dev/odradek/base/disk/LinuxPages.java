package dev.odradek.base.disk;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.lang.ref.Reference;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// Queries and advises the Linux page cache by file descriptor.
///
/// | call | purpose |
/// | --- | --- |
/// | `cachestat(2)`, Linux 6.5 | counts the cached pages of a range, including pages still being read |
/// | `preadv2(2)` with `RWF_NOWAIT` | reads a page only if its content is available |
/// | `posix_fadvise(2)` | starts loading a range |
///
/// `preadv2` alone would suffice, page by page, but on a missing page it starts read-ahead on the
/// caller's thread. It is therefore called only where `cachestat` found pages. A file system
/// without `RWF_NOWAIT`, such as overlayfs, may keep its pages where `cachestat` does not look. On
/// such a file system, `cachestat` is trusted only when it reports that the pages are cached.
final class LinuxPages {
    /// Whether a range is in the page cache.
    enum Residency {
        RESIDENT,
        MISSING,
        /// These calls cannot determine the residency.
        UNKNOWN
    }

    /// Pages that are read together arrive at about the same time, so only one page per this many
    /// bytes is probed.
    private static final int SAMPLE_BYTES = 128 * 1024;

    private static final long CACHESTAT = 451;
    private static final int O_RDONLY = 0;
    private static final int RWF_NOWAIT = 8;
    // A position past the end of any file, where a read never triggers read-ahead.
    private static final long PAST_END_POSITION = 1L << 62;
    private static final int WILLNEED = 3;
    private static final int EAGAIN = 11;

    private final long pageBytes;
    private final MethodHandle preadv2;
    private final MethodHandle fadvise;
    private final MethodHandle syscall;
    private final ThreadLocal<Scratch> scratch = ThreadLocal.withInitial(Scratch::new);
    private volatile boolean useCachestat = true;

    /// Native memory for call arguments. Each thread keeps its own instance for its lifetime.
    private static final class Scratch {
        private final Arena arena = Arena.ofAuto();
        final MemorySegment state = arena.allocate(LinuxCalls.STATE);
        final MemorySegment range = arena.allocate(2 * Long.BYTES, Long.BYTES);
        final MemorySegment counted = arena.allocate(5 * Long.BYTES, Long.BYTES);
        final MemorySegment vector = arena.allocate(2 * Long.BYTES, Long.BYTES);
        final MemorySegment target = arena.allocate(2 * Long.BYTES, Long.BYTES);

        Scratch() {
            MemorySegment octet = arena.allocate(1);
            vector.set(ValueLayout.JAVA_LONG, 0, octet.address());
            vector.set(ValueLayout.JAVA_LONG, Long.BYTES, 1);
        }
    }

    private static final class Holder {
        static final @Nullable LinuxPages INSTANCE = find(true);

        static {
            linked = true;
        }
    }

    private static volatile boolean linked;

    /// Links the calls on first use, which takes about 100 ms and must not happen on an event loop.
    ///
    /// @return null if the calls are not available
    static @Nullable LinuxPages get() {
        return Holder.INSTANCE;
    }

    /// Whether [#get] returns immediately.
    static boolean isLinked() {
        return linked;
    }

    private LinuxPages(
            long pageBytes, MethodHandle preadv2, MethodHandle fadvise, MethodHandle syscall) {
        this.pageBytes = pageBytes;
        this.preadv2 = preadv2;
        this.fadvise = fadvise;
        this.syscall = syscall;
    }

    /// @param useCachestat whether to try `cachestat`
    static @Nullable LinuxPages find(boolean useCachestat) {
        String arch = System.getProperty("os.arch", "");
        if (!(arch.equals("amd64") || arch.equals("aarch64"))) {
            return null;
        }
        MethodHandle preadv2 =
                LinuxCalls.find(
                        "preadv2",
                        FunctionDescriptor.of(
                                ValueLayout.JAVA_LONG,
                                ValueLayout.JAVA_INT,
                                ValueLayout.ADDRESS,
                                ValueLayout.JAVA_INT,
                                ValueLayout.JAVA_LONG,
                                ValueLayout.JAVA_INT),
                        LinuxCalls.CAPTURE_ERRNO);
        MethodHandle fadvise =
                LinuxCalls.find(
                        "posix_fadvise",
                        FunctionDescriptor.of(
                                ValueLayout.JAVA_INT,
                                ValueLayout.JAVA_INT,
                                ValueLayout.JAVA_LONG,
                                ValueLayout.JAVA_LONG,
                                ValueLayout.JAVA_INT));
        MethodHandle syscall =
                LinuxCalls.find(
                        "syscall",
                        FunctionDescriptor.of(
                                ValueLayout.JAVA_LONG,
                                ValueLayout.JAVA_LONG,
                                ValueLayout.JAVA_INT,
                                ValueLayout.ADDRESS,
                                ValueLayout.ADDRESS,
                                ValueLayout.JAVA_INT),
                        Linker.Option.firstVariadicArg(1));
        MethodHandle pageSize =
                LinuxCalls.find("getpagesize", FunctionDescriptor.of(ValueLayout.JAVA_INT));
        if (preadv2 == null || fadvise == null || syscall == null || pageSize == null) {
            return null;
        }
        var pages = new LinuxPages(pageBytes(pageSize), preadv2, fadvise, syscall);
        pages.warmUp();
        pages.useCachestat = useCachestat;
        return pages;
    }

    private static long pageBytes(MethodHandle pageSize) {
        try {
            return (int) pageSize.invokeExact();
        } catch (Throwable e) {
            throw LinuxCalls.callFailed("getpagesize", e);
        }
    }

    /// Invokes each call once, because the first invocation is slow.
    private void warmUp() {
        int descriptor = open(Path.of("/"));
        if (descriptor >= 0) {
            Residency _ = residency(descriptor, 0, 1);
            Residency _ = probePage(descriptor, 0);
            willNeed(descriptor, 0, 1);
            close(descriptor);
        }
    }

    /// Opens a file for the other calls.
    ///
    /// @return a descriptor to pass to [#close], or a negative value on failure
    int open(Path file) {
        return LinuxCalls.open(file, O_RDONLY);
    }

    void close(int descriptor) {
        LinuxCalls.close(descriptor);
    }

    /// Checks whether the whole range is in memory. Nothing beyond the end of the file is resident.
    Residency residency(int descriptor, long position, long sizeBytes) {
        long first = position - position % pageBytes;
        long end = position + sizeBytes;
        if (!areCached(descriptor, first, end)) {
            return probePage(descriptor, PAST_END_POSITION) == Residency.UNKNOWN
                    ? Residency.UNKNOWN
                    : Residency.MISSING;
        }
        // Without `cachestat`, every page is probed.
        boolean counted = useCachestat;
        long step = counted ? SAMPLE_BYTES : pageBytes;
        Residency result = Residency.RESIDENT;
        for (long at = first; at < end && result == Residency.RESIDENT; at += step) {
            result = probePage(descriptor, at);
        }
        if (result == Residency.RESIDENT && end - first > pageBytes) {
            result = probePage(descriptor, end - 1);
        }
        return counted && result == Residency.UNKNOWN ? Residency.RESIDENT : result;
    }

    private boolean areCached(int descriptor, long first, long end) {
        if (!useCachestat) {
            return true;
        }
        Scratch buffers = scratch.get();
        buffers.range.set(ValueLayout.JAVA_LONG, 0, first);
        buffers.range.set(ValueLayout.JAVA_LONG, Long.BYTES, end - first);
        long status;
        try {
            status =
                    (long)
                            syscall.invokeExact(
                                    CACHESTAT, descriptor, buffers.range, buffers.counted, 0);
        } catch (Throwable e) {
            throw LinuxCalls.callFailed("cachestat", e);
        }
        if (status != 0) {
            // The kernel is too old for `cachestat`, or forbids it.
            useCachestat = false;
            return true;
        }
        long pages = (end - first + pageBytes - 1) / pageBytes;
        return buffers.counted.get(ValueLayout.JAVA_LONG, 0) >= pages;
    }

    /// Probes the page at `at`. A resident page triggers no read-ahead.
    private Residency probePage(int descriptor, long at) {
        Scratch buffers = scratch.get();
        long count = readNow(buffers, descriptor, buffers.vector, at);
        return count > 0 ? Residency.RESIDENT : result(buffers, count);
    }

    /// Fills a direct buffer if that is possible without blocking.
    ///
    /// @return RESIDENT if the buffer was filled, MISSING if some data was not in memory, or
    ///   UNKNOWN if non-blocking reads are unsupported; in the last two cases the buffer's position
    ///   is unchanged
    Residency read(int descriptor, ByteBuffer target, long position) {
        Scratch buffers = scratch.get();
        int sizeBytes = target.remaining();
        buffers.target.set(ValueLayout.JAVA_LONG, 0, MemorySegment.ofBuffer(target).address());
        buffers.target.set(ValueLayout.JAVA_LONG, Long.BYTES, sizeBytes);
        long count = readNow(buffers, descriptor, buffers.target, position);
        Reference.reachabilityFence(target);
        if (count == sizeBytes) {
            target.position(target.limit());
            return Residency.RESIDENT;
        }
        return result(buffers, count);
    }

    private static Residency result(Scratch buffers, long count) {
        return count >= 0 || LinuxCalls.errno(buffers.state) == EAGAIN
                ? Residency.MISSING
                : Residency.UNKNOWN;
    }

    /// @param vector the destination `iovec`; source: readv(2)
    /// @return the number of bytes read, or a negative value on failure, with the error number in
    ///   `buffers`
    private long readNow(Scratch buffers, int descriptor, MemorySegment vector, long position) {
        try {
            return (long)
                    preadv2.invokeExact(buffers.state, descriptor, vector, 1, position, RWF_NOWAIT);
        } catch (Throwable e) {
            throw LinuxCalls.callFailed("preadv2", e);
        }
    }

    /// Asks the kernel to start loading a byte range into the page cache. The kernel may load only
    /// as much as the device accepts at once.
    void willNeed(int descriptor, long position, long sizeBytes) {
        try {
            int _ = (int) fadvise.invokeExact(descriptor, position, sizeBytes, WILLNEED);
        } catch (Throwable e) {
            throw LinuxCalls.callFailed("posix_fadvise", e);
        }
    }
}
