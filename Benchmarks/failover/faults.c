// Loaded into the nodes with LD_PRELOAD. Files in their working directory turn the faults on.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <netdb.h>
#include <string.h>
#include <unistd.h>

static void wait_while(const char *file) {
    while (access(file, F_OK) == 0) usleep(5000);
}

// Names in .test stand for 127.0.0.1. One hangs while a file has its name, and all are slow while "slow-names" exists.
int getaddrinfo(const char *name, const char *port, const struct addrinfo *hints, struct addrinfo **found) {
    if (name && strstr(name, ".test")) {
        wait_while(name);
        if (access("slow-names", F_OK) == 0) usleep(1200000);
        name = "127.0.0.1";
    }
    return ((__typeof__(getaddrinfo) *)dlsym(RTLD_NEXT, "getaddrinfo"))(name, port, hints, found);
}

int fdatasync(int file) {
    wait_while("paused-disks");
    return ((__typeof__(fdatasync) *)dlsym(RTLD_NEXT, "fdatasync"))(file);
}

int fsync(int file) { return fdatasync(file); }
