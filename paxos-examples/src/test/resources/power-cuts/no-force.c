// SPDX-License-Identifier: Apache-2.0
// For LD_PRELOAD. Removes every force of a JVM: fsync and fdatasync do nothing, and files open without O_DSYNC and
// O_SYNC. The kernel still writes dirty pages, commits the file system's journal, and flushes the disk.
#define _GNU_SOURCE
#include <fcntl.h>
#include <stdarg.h>
#include <sys/syscall.h>
#include <unistd.h>

int fsync(int fd) { return 0; }

int fdatasync(int fd) { return 0; }

// The mode is present only if the call may create a file. O_SYNC includes the bit of O_DSYNC.
#define OPEN(name, parameters, directory)                                   \
    int name parameters {                                                   \
        mode_t mode = 0;                                                    \
        if ((flags & O_CREAT) || (flags & O_TMPFILE) == O_TMPFILE) {        \
            va_list rest;                                                   \
            va_start(rest, flags);                                          \
            mode = va_arg(rest, mode_t);                                    \
            va_end(rest);                                                   \
        }                                                                   \
        return syscall(SYS_openat, directory, path, flags & ~O_SYNC, mode); \
    }

OPEN(open, (const char *path, int flags, ...), AT_FDCWD)
OPEN(open64, (const char *path, int flags, ...), AT_FDCWD)
OPEN(openat, (int directory, const char *path, int flags, ...), directory)
OPEN(openat64, (int directory, const char *path, int flags, ...), directory)
