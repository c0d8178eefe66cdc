/*
 * LD_PRELOAD library that makes writes to the logs of topics wait while the
 * file named by EVENKEEL_DISK exists, as on a disk that hangs. If that file
 * is not empty, queries for the free space wait too.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <sys/types.h>
#include <sys/uio.h>
#include <unistd.h>

static int is_topic_log(int fd) {
    char link[64], path[4096];
    snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
    ssize_t n = readlink(link, path, sizeof path - 1);
    if (n < 4) {
        return 0;
    }
    path[n] = 0;
    const char *name = strrchr(path, '/');
    return name && name[1] == '0' && !strcmp(path + n - 4, ".log") && !strstr(path, "/__cluster_metadata-");
}

static void wait_for_disk(int fd) {
    const char *hanging = getenv("EVENKEEL_DISK");
    while (hanging && !access(hanging, F_OK) && is_topic_log(fd)) {
        usleep(20000);
    }
}

ssize_t write(int fd, const void *data, size_t size) {
    static ssize_t (*real)(int, const void *, size_t);
    if (!real) {
        real = (ssize_t (*)(int, const void *, size_t))dlsym(RTLD_NEXT, "write");
    }
    wait_for_disk(fd);
    return real(fd, data, size);
}

ssize_t writev(int fd, const struct iovec *data, int count) {
    static ssize_t (*real)(int, const struct iovec *, int);
    if (!real) {
        real = (ssize_t (*)(int, const struct iovec *, int))dlsym(RTLD_NEXT, "writev");
    }
    wait_for_disk(fd);
    return real(fd, data, count);
}

int statvfs64(const char *path, struct statvfs64 *space) {
    static int (*real)(const char *, struct statvfs64 *);
    if (!real) {
        real = (int (*)(const char *, struct statvfs64 *))dlsym(RTLD_NEXT, "statvfs64");
    }
    const char *hanging = getenv("EVENKEEL_DISK");
    struct stat file;
    while (hanging && !stat(hanging, &file) && file.st_size > 0) {
        usleep(20000);
    }
    return real(path, space);
}
