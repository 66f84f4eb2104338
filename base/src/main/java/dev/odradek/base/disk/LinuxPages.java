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
/// without `RWF_NOWAIT` may keep its pages where `cachestat` does not look, as overlayfs does, so
/// there only a positive result is trusted.
final class LinuxPages {
    /// Whether a range is in the page cache.
    enum Answer {
        THERE,
        MISSING,
        /// These calls cannot determine the residency.
        UNTOLD
    }

    /// Pages that are read together arrive at about the same time, so only one page per this many
    /// bytes is probed.
    private static final int SAMPLE_BYTES = 128 * 1024;

    private static final long CACHESTAT = 451;
    private static final int O_RDONLY = 0;
    private static final int RWF_NOWAIT = 8;
    // A position past the end of any file, where a read never triggers read-ahead.
    private static final long FAR = 1L << 62;
    private static final int WILLNEED = 3;
    private static final int EAGAIN = 11;

    private final long pageBytes;
    private final MethodHandle preadv2;
    private final MethodHandle fadvise;
    private final MethodHandle syscall;
    private final ThreadLocal<Scratch> scratch = ThreadLocal.withInitial(Scratch::new);
    private volatile boolean counts = true;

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

    private static final class Found {
        static final @Nullable LinuxPages INSTANCE = find(true);

        static {
            found = true;
        }
    }

    private static volatile boolean found;

    /// Links the calls on first use, which takes about 100 ms and must not happen on an event loop.
    ///
    /// @return null if the calls are not available
    static @Nullable LinuxPages get() {
        return Found.INSTANCE;
    }

    /// Whether [#get] returns immediately.
    static boolean isFound() {
        return found;
    }

    private LinuxPages(
            long pageBytes, MethodHandle preadv2, MethodHandle fadvise, MethodHandle syscall) {
        this.pageBytes = pageBytes;
        this.preadv2 = preadv2;
        this.fadvise = fadvise;
        this.syscall = syscall;
    }

    /// @param counts whether to try `cachestat`
    static @Nullable LinuxPages find(boolean counts) {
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
                        LinuxCalls.NOTES_ERRNO);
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
        pages.rehearse();
        pages.counts = counts;
        return pages;
    }

    private static long pageBytes(MethodHandle pageSize) {
        try {
            return (int) pageSize.invokeExact();
        } catch (Throwable e) {
            throw LinuxCalls.broken("getpagesize", e);
        }
    }

    /// Invokes each call once, because the first invocation is slow.
    private void rehearse() {
        int descriptor = open(Path.of("/"));
        if (descriptor >= 0) {
            Answer _ = ask(descriptor, 0, 1);
            Answer _ = content(descriptor, 0);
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
    Answer ask(int descriptor, long position, long sizeBytes) {
        long first = position - position % pageBytes;
        long end = position + sizeBytes;
        if (!areThere(descriptor, first, end)) {
            return content(descriptor, FAR) == Answer.UNTOLD ? Answer.UNTOLD : Answer.MISSING;
        }
        // Without `cachestat`, every page is probed.
        boolean counted = counts;
        long step = counted ? SAMPLE_BYTES : pageBytes;
        Answer answer = Answer.THERE;
        for (long at = first; at < end && answer == Answer.THERE; at += step) {
            answer = content(descriptor, at);
        }
        if (answer == Answer.THERE && end - first > pageBytes) {
            answer = content(descriptor, end - 1);
        }
        return counted && answer == Answer.UNTOLD ? Answer.THERE : answer;
    }

    private boolean areThere(int descriptor, long first, long end) {
        if (!counts) {
            return true;
        }
        Scratch mine = scratch.get();
        mine.range.set(ValueLayout.JAVA_LONG, 0, first);
        mine.range.set(ValueLayout.JAVA_LONG, Long.BYTES, end - first);
        long status;
        try {
            status = (long) syscall.invokeExact(CACHESTAT, descriptor, mine.range, mine.counted, 0);
        } catch (Throwable e) {
            throw LinuxCalls.broken("cachestat", e);
        }
        if (status != 0) {
            // The kernel is too old for `cachestat`, or forbids it.
            counts = false;
            return true;
        }
        long pages = (end - first + pageBytes - 1) / pageBytes;
        return mine.counted.get(ValueLayout.JAVA_LONG, 0) >= pages;
    }

    /// Probes the page at `at`. A resident page triggers no read-ahead.
    private Answer content(int descriptor, long at) {
        Scratch mine = scratch.get();
        long count = readNow(mine, descriptor, mine.vector, at);
        return count > 0 ? Answer.THERE : answer(mine, count);
    }

    /// Fills a direct buffer if that is possible without blocking.
    ///
    /// @return MISSING if some data was not in memory, or UNTOLD if non-blocking reads are
    ///   unsupported; in both cases the buffer's position is unchanged
    Answer read(int descriptor, ByteBuffer target, long position) {
        Scratch mine = scratch.get();
        int sizeBytes = target.remaining();
        mine.target.set(ValueLayout.JAVA_LONG, 0, MemorySegment.ofBuffer(target).address());
        mine.target.set(ValueLayout.JAVA_LONG, Long.BYTES, sizeBytes);
        long count = readNow(mine, descriptor, mine.target, position);
        Reference.reachabilityFence(target);
        if (count == sizeBytes) {
            target.position(target.limit());
            return Answer.THERE;
        }
        return answer(mine, count);
    }

    private static Answer answer(Scratch mine, long count) {
        return count >= 0 || LinuxCalls.errno(mine.state) == EAGAIN
                ? Answer.MISSING
                : Answer.UNTOLD;
    }

    /// @param vector the destination `iovec`; source: readv(2)
    /// @return the number of bytes read, or a negative value on failure, with the error number in
    ///   `mine`
    private long readNow(Scratch mine, int descriptor, MemorySegment vector, long position) {
        try {
            return (long)
                    preadv2.invokeExact(mine.state, descriptor, vector, 1, position, RWF_NOWAIT);
        } catch (Throwable e) {
            throw LinuxCalls.broken("preadv2", e);
        }
    }

    /// Begins to bring in a range; as much of it as the device takes at once.
    void willNeed(int descriptor, long position, long sizeBytes) {
        try {
            int _ = (int) fadvise.invokeExact(descriptor, position, sizeBytes, WILLNEED);
        } catch (Throwable e) {
            throw LinuxCalls.broken("posix_fadvise", e);
        }
    }
}
