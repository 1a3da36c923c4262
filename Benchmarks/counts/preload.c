// Loaded with LD_PRELOAD, this counts a node's calls of its libraries and passes each call on. The counts are in the file
// that ROOST_COUNTS names, which all nodes share.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <stdatomic.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

// meters.py reads the counts in this order.
enum { ALLOCATIONS, PACKETS, FRAMES, STATEMENTS, SYNCS, COUNTS };

static _Atomic uint64_t *counts = MAP_FAILED;

__attribute__((constructor)) static void map_counts(void) {
    const char *path = getenv("ROOST_COUNTS");
    int file = path ? open(path, O_RDWR) : -1;
    if (file < 0) return;
    counts = mmap(NULL, COUNTS * sizeof *counts, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
    close(file);
}

static void count(int what) {
    if (counts != MAP_FAILED) atomic_fetch_add_explicit(&counts[what], 1, memory_order_relaxed);
}

// The function of that name in the next library. The allocator need not be the C library's.
#define NEXT(name)                                   \
    ({                                               \
        static __typeof__(name) *_Atomic next;       \
        if (!next) next = dlsym(RTLD_NEXT, #name);   \
        next;                                        \
    })

#define ALLOCATOR(result, name, parameters, arguments) \
    result name parameters {                           \
        count(ALLOCATIONS);                            \
        return NEXT(name) arguments;                   \
    }

ALLOCATOR(void *, malloc, (size_t size), (size))
ALLOCATOR(void *, calloc, (size_t number, size_t size), (number, size))
ALLOCATOR(void *, realloc, (void *old, size_t size), (old, size))
ALLOCATOR(void *, aligned_alloc, (size_t alignment, size_t size), (alignment, size))
ALLOCATOR(int, posix_memalign, (void **memory, size_t alignment, size_t size), (memory, alignment, size))

int sqlite3_stmt_busy(void *statement);

// A statement is stepped once for each row, and counted at the first step.
int sqlite3_step(void *statement) {
    if (!NEXT(sqlite3_stmt_busy)(statement)) count(STATEMENTS);
    return NEXT(sqlite3_step)(statement);
}

int fsync(int file) {
    count(SYNCS);
    return NEXT(fsync)(file);
}

int fdatasync(int file) {
    count(SYNCS);
    return NEXT(fdatasync)(file);
}

// A connection's place in its stream of frames. Each frame begins with its length in four bytes.
struct lane {
    const void *ssl;
    uint32_t length_bytes_seen;
    uint32_t remaining;
};

enum { MAX_LANES = 256 };

static struct lane *lane_of(const void *ssl) {
    static _Thread_local struct lane lanes[MAX_LANES];
    for (struct lane *lane = lanes; lane < lanes + MAX_LANES; lane++) {
        if (!lane->ssl) lane->ssl = ssl;
        if (lane->ssl == ssl) return lane;
    }
    abort();
}

void SSL_get0_alpn_selected(const void *ssl, const uint8_t **name, unsigned *length);

static int leads_to_node(const void *ssl) {
    const uint8_t *name;
    unsigned length;
    NEXT(SSL_get0_alpn_selected)(ssl, &name, &length);
    return length == strlen("roost-peer") && memcmp(name, "roost-peer", length) == 0;
}

int SSL_write_ex(void *ssl, const uint8_t *bytes, size_t size, size_t *written) {
    if (!leads_to_node(ssl)) return NEXT(SSL_write_ex)(ssl, bytes, size, written);
    count(PACKETS);
    struct lane *lane = lane_of(ssl);
    for (size_t at = 0; at < size;) {
        if (lane->length_bytes_seen < 4) {
            lane->remaining = lane->remaining << 8 | bytes[at++];
            if (++lane->length_bytes_seen == 4) count(FRAMES);
        } else {
            size_t skipped = size - at < lane->remaining ? size - at : lane->remaining;
            at += skipped;
            lane->remaining -= skipped;
            if (lane->remaining == 0) lane->length_bytes_seen = 0;
        }
    }
    return NEXT(SSL_write_ex)(ssl, bytes, size, written);
}
