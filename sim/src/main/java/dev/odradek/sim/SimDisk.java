package dev.odradek.sim;

import dev.odradek.base.check.Invariant;
import dev.odradek.base.disk.Disk;
import dev.odradek.base.time.Clock;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// An in-memory device and file system with fault injection. A node accesses it through [#mount],
/// and the mount becomes unusable once the node has crashed.
///
/// ```
/// var disk = new SimDisk(random, clock, MetadataOrder.JOURNALLED);
/// Disk mount = disk.mount();       // the node runs on this
/// disk.crashIn(17);                // its 17th call from now throws NodeCrashed
/// disk.cutPower();                 // the seed decides which unsynced data survives
/// mount = disk.mount();            // the node after its restart
/// ```
///
/// After a power cut, each sector can hold any state between the last sync and the last write, and
/// directory changes survive according to [MetadataOrder]. Syncing a file does not persist its
/// directory entry. All randomness comes from the given generator: the same calls with the same
/// seed have the same outcome, and [#traceHash] shows whether the calls were the same.
///
/// Thread-safe, for tests that run real threads. Such tests are only as reproducible as their
/// threads.
public final class SimDisk {
    private static final long UNLIMITED = Long.MAX_VALUE;

    private final RandomGenerator random;
    private final Clock clock;
    private final MetadataJournal journal;
    private final List<Fault> faults = new ArrayList<>();
    private final SimVolume root = new SimVolume();
    private final Map<Path, SimVolume> volumes = new LinkedHashMap<>();
    private @Nullable List<String> trace;
    private SimMount mount;
    private long calls;
    private long crashAtCall = UNLIMITED;
    private boolean crashAfterCall;
    private long traceHash = 1;
    private int powerCuts;
    private int remounts;
    private long ids;
    private boolean reportsIncarnation = true;
    private final FailedWrites failedWrites = new FailedWrites();
    private boolean reportsFailedWrites = true;
    private BooleanSupplier waitsForbidden = () -> false;
    private Runnable onCrash = () -> {};
    private BiConsumer<DiskCall, Path> onCall = (_, _) -> {};
    private boolean probeBroken;
    private boolean hasFailedOrStalled;
    private boolean hadFailedOrStalledEarlier;
    private long waits;
    // Null for a disk without a machine, whose calls never block.
    private @Nullable SimDevices devices;

    /// A scheduled failure of a call.
    private static final class Fault {
        final DiskCall call;
        final Predicate<Path> where;
        final DiskError error;
        int nth;

        Fault(DiskCall call, Predicate<Path> where, int nth, DiskError error) {
            this.call = call;
            this.where = where;
            this.nth = nth;
            this.error = error;
        }
    }

    public SimDisk(RandomGenerator random, Clock clock, MetadataOrder order) {
        this.random = random;
        this.clock = clock;
        this.journal = new MetadataJournal(order);
        this.mount = new SimMount(this);
    }

    /// Returns the disk as the current process sees it. The mount stays the same until the next
    /// [#kill] or [#cutPower].
    public synchronized Disk mount() {
        return mount;
    }

    // --- Crashes ---------------------------------------------------------------------------------

    /// Crashes the node before, during or after its n-th call from now.
    ///
    /// @param nth at least 1
    public synchronized void crashIn(long nth) {
        crashAtCall = calls + nth;
    }

    /// Cancels the crash scheduled by [#crashIn].
    public synchronized void cancelCrash() {
        crashAtCall = UNLIMITED;
    }

    /// Sets the listener that runs when the node crashes in a call, before that call throws.
    public synchronized void onCrash(Runnable listener) {
        onCrash = listener;
    }

    /// Returns whether the node has crashed and has not been restarted.
    public synchronized boolean isCrashed() {
        return mount.dead;
    }

    /// Kills the process. The page cache is preserved.
    public synchronized void kill() {
        endProcess("kill");
    }

    /// Kills the process and cuts the machine's power.
    public synchronized void cutPower() {
        endProcess("cut power");
        powerCuts++;
        root.forgetFiles();
        volumes.values().forEach(SimVolume::forgetFiles);
        for (SimFile file : journal.crash(random)) {
            file.crash(random);
            file.links = 1;
            file.volume.resize(file.sizeBytes());
        }
    }

    /// Sets whether a node can detect that only its process died, not the machine. The default is
    /// true.
    public synchronized void reportsIncarnation(boolean reports) {
        reportsIncarnation = reports;
    }

    /// Gives later processes another mount of the same file system, with the same page cache.
    public synchronized void remount() {
        remounts++;
    }

    /// Returns an identifier of the current boot and mount, or null if it is unavailable.
    @Nullable String incarnation() {
        return reportsIncarnation ? "boot " + powerCuts + " mount " + remounts : null;
    }

    private void endProcess(String how) {
        note(how, 0);
        mount.dead = true;
        hadFailedOrStalledEarlier |= hasFailedOrStalled;
        hasFailedOrStalled = false;
        mount = new SimMount(this);
        crashAtCall = UNLIMITED;
        crashAfterCall = false;
        faults.clear();
    }

    // --- Faults ----------------------------------------------------------------------------------

    /// Fails the n-th matching call from now, once. A failed write stores part of its bytes. A
    /// failed sync persists any subset of the dirty data and marks the rest as clean, as on Linux,
    /// so only a power cut reveals the loss.
    public synchronized void fail(DiskCall call, Predicate<Path> where, int nth, DiskError error) {
        faults.add(new Fault(call, where, nth, error));
    }

    /// Sets the listener that runs before each call. An exception from the listener propagates from
    /// the call.
    public synchronized void onCall(BiConsumer<DiskCall, Path> listener) {
        onCall = listener;
    }

    /// Cancels the failures scheduled by [#fail].
    public synchronized void cancelFailures() {
        faults.clear();
    }

    /// Simulates a background write-back of unsynced data that partly fails. For each affected
    /// file, any subset of the data is persisted and the rest is marked as clean. The failure is
    /// reported by the next sync on an open descriptor of the file, and by a file system sync whose
    /// descriptor was opened before the failure.
    public synchronized void failWriteBack() {
        note("write-back fails", 0);
        for (SimFile file : journal.files()) {
            if (file.isDirty() && random.nextBoolean()) {
                failWriteBack(file);
            }
        }
    }

    void failWriteBack(SimFile file) {
        if (file.isDirty()) {
            file.failForce(random);
            failedWrites.add();
        }
    }

    /// Simulates another process that syncs the file system and consumes the pending write-back
    /// errors.
    public synchronized void syncFromOtherProcess() {
        note("another process syncs", 0);
        writeBack();
        failedWrites.report();
    }

    void writeBack() {
        journal.syncAll();
        journal.files().forEach(SimFile::force);
    }

    FailedWrites failedWrites() {
        return failedWrites;
    }

    /// Sets whether a file system sync reports failed write-backs. The default is true; overlayfs
    /// and old kernels do not report them.
    public synchronized void reportsFailedWrites(boolean reports) {
        reportsFailedWrites = reports;
    }

    boolean reportsFailedWrites() {
        return reportsFailedWrites;
    }

    /// Limits the total size of all files outside of a [#volume]. A write that does not fit is
    /// partial and fails.
    public synchronized void capacityBytes(long bytes) {
        root.capacityBytes(bytes);
    }

    /// Returns the file system that is mounted at `directory`, with its own space. The first call
    /// mounts it, and must precede the creation of files there.
    public synchronized SimVolume volume(Path directory) {
        return volumes.computeIfAbsent(directory, _ -> new SimVolume());
    }

    /// Returns a number that identifies the file system that contains `path`.
    synchronized int deviceOf(Path path) {
        return List.copyOf(volumes.values()).indexOf(volumeOf(path)) + 1;
    }

    /// Permanently flips one bit of a file's content.
    public synchronized void flipBit(Path path, long bit) throws IOException {
        if (!(node(path) instanceof SimFile file) || bit >= file.sizeBytes() * 8L) {
            throw new NoSuchFileException(path + " bit " + bit);
        }
        note("flip " + path, bit);
        file.flip(bit);
    }

    // --- Page cache ------------------------------------------------------------------------------

    /// Evicts a file's pages from memory, so that the next read of each page waits for the device.
    public synchronized void evict(Path path) throws IOException {
        if (!(node(path) instanceof SimFile file)) {
            throw new NoSuchFileException(path.toString());
        }
        file.evict();
    }

    /// Evicts the pages of all files under a directory.
    public synchronized void evictAll(Path directory) {
        switch (node(directory)) {
            case null -> {}
            case SimFile file -> file.evict();
            case SimDirectory parent ->
                    parent.live.keySet().forEach(name -> evictAll(directory.resolve(name)));
        }
    }

    /// Makes it an invariant violation to wait for the device, or to open an existing file, while
    /// `isForbidden` returns true. Used for threads that must never block.
    public synchronized void forbidWaits(BooleanSupplier isForbidden) {
        waitsForbidden = isForbidden;
    }

    /// Makes every subsequent page cache probe report the data as resident.
    public synchronized void breakProbe() {
        probeBroken = true;
    }

    /// Returns the number of reads that had to wait for the device.
    public synchronized long waits() {
        return waits;
    }

    boolean isProbeBroken() {
        return probeBroken;
    }

    void waited(Path path) {
        waits++;
        mayWait(path);
    }

    /// Checks that the current thread is allowed to make a call that may block.
    void mayWait(Path path) {
        Invariant.check(
                !waitsForbidden.getAsBoolean(), "a thread that must not block waits for %s", path);
    }

    // --- Inspection ------------------------------------------------------------------------------

    /// Like [#hasHadTrouble], for any process so far.
    public synchronized boolean hasEverHadTrouble(Path path) {
        return hadFailedOrStalledEarlier || hasHadTrouble(path);
    }

    /// Whether a call of the current process has failed or stalled, or the file system of `path`
    /// can be full or is broken.
    public synchronized boolean hasHadTrouble(Path path) {
        SimVolume volume = volumeOf(path);
        return hasFailedOrStalled || volume.isBroken() || volume.capacityBytes() != UNLIMITED;
    }

    /// Returns the files that the current process has open, once for each descriptor.
    public synchronized List<Path> openFiles() {
        return mount.openFiles();
    }

    /// Checks that the process of a mount, current or earlier, has closed all its files, unless a
    /// crash has interrupted it.
    public synchronized void checkFilesClosed(Disk process) {
        if (process instanceof SimMount stopped && !stopped.hasCrashedInCall) {
            LeakCheck.check("the stopped process", stopped.openFiles());
        }
    }

    /// Returns the number of power cuts so far.
    public synchronized int powerCuts() {
        return powerCuts;
    }

    /// Returns the number of calls so far.
    public synchronized long calls() {
        return calls;
    }

    /// Returns the total size of all files outside of a [#volume], in bytes.
    public synchronized long usedBytes() {
        return root.usedBytes();
    }

    /// Returns a hash of all calls so far and the data that they wrote.
    public synchronized long traceHash() {
        return traceHash;
    }

    /// Starts recording a trace line for each call.
    public synchronized void keepTrace() {
        trace = new ArrayList<>();
    }

    /// Adds a line from the test to the trace.
    public synchronized void note(String line) {
        note(line, 0);
    }

    /// Returns the lines recorded since [#keepTrace].
    public synchronized List<String> trace() {
        return trace == null ? List.of() : Collections.unmodifiableList(trace);
    }

    /// Returns the durable content of a file: what would survive a power cut if no unsynced data
    /// were persisted.
    ///
    /// @return null if the file has no durable directory entry
    public synchronized byte @Nullable [] durable(Path path) {
        SimNode node = journal.root();
        for (Path name : path.toAbsolutePath()) {
            node = node instanceof SimDirectory in ? in.durable.get(name.toString()) : null;
        }
        return node instanceof SimFile file ? file.durableContent() : null;
    }

    /// Returns the current content of a file. Unlike a call of the mount, this neither triggers a
    /// fault nor changes the trace.
    ///
    /// @return null if there is no such file
    public synchronized byte @Nullable [] peek(Path path) {
        return node(path) instanceof SimFile file ? file.liveContent() : null;
    }

    /// Like [#peek], for the wall time of the last change of a file; -1 if there is no such file.
    public synchronized long peekModifiedMs(Path path) {
        return node(path) instanceof SimFile file ? file.modifiedMs : -1;
    }

    /// Like [#peek], for the identity of a file; -1 if there is no such file.
    public synchronized long peekInode(Path path) {
        return node(path) instanceof SimFile file ? file.id : -1;
    }

    /// Makes `sent`, a copy of the bytes at `position` of a file, follow the pages of that file.
    ///
    /// @return empty if the file does not have these bytes, as after it was replaced
    public synchronized Optional<SharedPages> sharePages(
            Path path, int position, ByteBuf sent, int pageBytes) {
        if (!(node(path) instanceof SimFile file && file.holds(position, sent))) {
            return Optional.empty();
        }
        var pages = new SharedPages(file, position, sent, pageBytes);
        file.sharedPages.add(pages);
        return Optional.of(pages);
    }

    /// Like [#peek], for the sorted names in a directory. Empty if there is no such directory.
    public synchronized List<String> peekNames(Path directory) {
        return node(directory) instanceof SimDirectory found
                ? List.copyOf(found.live.keySet())
                : List.of();
    }

    // --- Internal methods for the mount ----------------------------------------------------------

    void devices(SimDevices machineDevices) {
        devices = machineDevices;
    }

    /// Called before a call that needs the device. May block, so the caller must not hold this
    /// object's monitor.
    void beforeAccess(DiskCall call, Path path) {
        if (devices != null) {
            hasFailedOrStalled |= devices.isAnyStalled();
            devices.beforeAccess(call, path);
        }
    }

    /// Called after such a call has taken effect. May block, so the caller must not hold this
    /// object's monitor.
    void afterAccess(DiskCall call, Path path) {
        if (devices != null) {
            devices.afterAccess(call, path);
        }
    }

    /// Returns an ID for a new file or directory. The root has ID 0.
    long nextId() {
        return ++ids;
    }

    RandomGenerator random() {
        return random;
    }

    Clock clock() {
        return clock;
    }

    MetadataJournal journal() {
        return journal;
    }

    /// Returns the file system that contains `path`.
    public SimVolume volumeOf(Path path) {
        for (Map.Entry<Path, SimVolume> each : volumes.entrySet()) {
            if (path.startsWith(each.getKey())) {
                return each.getValue();
            }
        }
        return root;
    }

    /// Called at the start of every disk call.
    ///
    /// @param detail distinguishes the call from others on the same path
    /// @return the error with which the call must fail, or null if it succeeds
    @Nullable DiskError begin(SimMount caller, DiskCall call, Path path, long detail) {
        if (caller.dead) {
            throw new NodeCrashed(call + " " + path);
        }
        calls++;
        note(call, path, detail);
        onCall.accept(call, path);
        if (calls >= crashAtCall) {
            crashAfterCall = random.nextBoolean();
            if (!crashAfterCall) {
                crash(caller, call, path);
            }
        }
        if (call != DiskCall.LOOK && volumeOf(path).isBroken()) {
            return DiskError.INPUT_OUTPUT;
        }
        for (Fault fault : faults) {
            if (fault.call == call && fault.where.test(path) && --fault.nth == 0) {
                faults.remove(fault);
                hasFailedOrStalled = true;
                note("fails: " + fault.error, 0);
                return fault.error;
            }
        }
        return null;
    }

    /// Called at the end of every disk call.
    void end(SimMount caller, DiskCall call, Path path) {
        if (crashAfterCall) {
            crash(caller, call, path);
        }
    }

    private void crash(SimMount caller, DiskCall call, Path path) {
        note(crashAfterCall ? "crash after or within" : "crash before", 0);
        crashAfterCall = false;
        crashAtCall = UNLIMITED;
        caller.dead = true;
        caller.hasCrashedInCall = true;
        onCrash.run();
        throw new NodeCrashed(call + " " + path);
    }

    /// Returns how many bytes of a write are stored, given that it may fail or the node may crash
    /// during it.
    int bytesOfWrite(int wanted, @Nullable DiskError error) {
        boolean torn = error != null || (crashAfterCall && random.nextBoolean());
        return torn ? random.nextInt(wanted + 1) : wanted;
    }

    private void note(DiskCall call, Path path, long detail) {
        traceHash = ((traceHash * 31 + call.ordinal()) * 31 + path.hashCode()) * 31 + detail;
        if (trace != null) {
            keep(call.name() + ' ' + path, detail);
        }
    }

    private void note(String line, long detail) {
        traceHash = (traceHash * 31 + line.hashCode()) * 31 + detail;
        keep(line, detail);
    }

    private void keep(String line, long detail) {
        if (trace != null) {
            trace.add(detail == 0 ? line : line + " (" + detail + ")");
        }
    }

    /// Returns the node at `path`, or null if there is none.
    @Nullable SimNode node(Path path) {
        SimNode node = journal.root();
        for (Path name : path.toAbsolutePath()) {
            if (!(node instanceof SimDirectory directory)) {
                return null;
            }
            node = directory.live.get(name.toString());
            if (node == null) {
                return null;
            }
        }
        return node;
    }
}
