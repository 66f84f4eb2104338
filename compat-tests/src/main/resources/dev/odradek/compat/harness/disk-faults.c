/*
 * Delays or stalls I/O in given directories for a process that has this library in LD_PRELOAD. See DiskFaults.java, which
 * compiles it and writes the fault table. Requires Linux and glibc.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/uio.h>
#include <unistd.h>

enum operation { WRITE, FLUSH };

/* A row of the table. DIRECTORIES and ROW_BYTES are defined on the compiler's command line. */
struct directory {
    volatile int32_t delay_ms[2]; /* Indexed by operation. If negative, the operation blocks until the value changes. */
    char path[ROW_BYTES - 2 * sizeof(int32_t)];
};

static const struct directory *table;

__attribute__((constructor)) static void map_table(void) {
    const char *file = getenv("DISK_FAULTS_TABLE");
    int fd = file ? openat(AT_FDCWD, file, O_RDONLY) : -1;
    if (fd >= 0) {
        void *mapped = mmap(NULL, DIRECTORIES * sizeof *table, PROT_READ, MAP_SHARED, fd, 0);
        table = mapped == MAP_FAILED ? NULL : mapped;
        close(fd);
    }
}

static int has_fault(enum operation operation) {
    for (int i = 0; table && i < DIRECTORIES; i++) {
        if (table[i].delay_ms[operation]) return 1;
    }
    return 0;
}

static int contains(const struct directory *directory, const char *path) {
    size_t length = strlen(directory->path);
    return length && !strncmp(path, directory->path, length) && (path[length] == '/' || !path[length]);
}

static void delay_path(enum operation operation, const char *path) {
    int saved_errno = errno;
    for (int i = 0; table && i < DIRECTORIES; i++) {
        if (table[i].delay_ms[operation] && contains(&table[i], path)) {
            int32_t ms;
            while ((ms = table[i].delay_ms[operation]) < 0) usleep(50000);
            if (ms) usleep(ms * 1000);
        }
    }
    errno = saved_errno;
}

static void delay_fd(enum operation operation, int fd) {
    if (!has_fault(operation)) return;
    int saved_errno = errno;
    char link[32], path[PATH_MAX];
    snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
    ssize_t length = readlink(link, path, sizeof path - 1);
    if (length > 0) {
        path[length] = '\0';
        delay_path(operation, path);
    }
    errno = saved_errno;
}

/* The C library's dlsym, whose version depends on the release and the processor. */
static void *real_dlsym(void *handle, const char *name) {
    static const char *versions[] = {"GLIBC_2.34", "GLIBC_2.17", "GLIBC_2.2.5"};
    static void *(*real)(void *, const char *);
    for (size_t i = 0; !real && i < sizeof versions / sizeof *versions; i++) real = dlvsym(RTLD_NEXT, "dlsym", versions[i]);
    return real(handle, name);
}

/* Calls the function of the C library that the enclosing function replaces. */
#define FORWARD(name, ...)                          \
    static __typeof__(name) *real;                  \
    if (!real) real = real_dlsym(RTLD_NEXT, #name); \
    return real(__VA_ARGS__)

int fsync(int fd) { delay_fd(FLUSH, fd); FORWARD(fsync, fd); }
int fdatasync(int fd) { delay_fd(FLUSH, fd); FORWARD(fdatasync, fd); }
int syncfs(int fd) { delay_fd(FLUSH, fd); FORWARD(syncfs, fd); }

ssize_t write(int fd, const void *bytes, size_t count) { delay_fd(WRITE, fd); FORWARD(write, fd, bytes, count); }
ssize_t writev(int fd, const struct iovec *parts, int count) { delay_fd(WRITE, fd); FORWARD(writev, fd, parts, count); }
ssize_t pwrite64(int fd, const void *bytes, size_t count, off64_t at) { delay_fd(WRITE, fd); FORWARD(pwrite64, fd, bytes, count, at); }
int ftruncate64(int fd, off64_t length) { delay_fd(WRITE, fd); FORWARD(ftruncate64, fd, length); }
int rename(const char *from, const char *to) { delay_path(WRITE, from); FORWARD(rename, from, to); }
int unlink(const char *path) { delay_path(WRITE, path); FORWARD(unlink, path); }
int mkdir(const char *path, mode_t mode) { delay_path(WRITE, path); FORWARD(mkdir, path, mode); }
int rmdir(const char *path) { delay_path(WRITE, path); FORWARD(rmdir, path); }

int open64(const char *path, int flags, ...) {
    mode_t mode = 0;
    if (flags & O_CREAT || (flags & O_TMPFILE) == O_TMPFILE) {
        va_list rest;
        va_start(rest, flags);
        mode = va_arg(rest, mode_t);
        va_end(rest);
    }
    if (flags & (O_CREAT | O_TRUNC)) delay_path(WRITE, path);
    FORWARD(open64, path, flags, mode);
}

/* Java's foreign function API looks functions up in the C library itself, which bypasses LD_PRELOAD. */
void *dlsym(void *restrict handle, const char *restrict name) {
    if (!strcmp(name, "fsync")) return fsync;
    if (!strcmp(name, "fdatasync")) return fdatasync;
    if (!strcmp(name, "syncfs")) return syncfs;
    return real_dlsym(handle, name);
}
