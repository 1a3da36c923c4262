// Loaded with LD_PRELOAD, it counts calls of malloc in the file `allocations`, which all processes share.
#include <fcntl.h>
#include <stdatomic.h>
#include <stdint.h>
#include <sys/mman.h>
#include <unistd.h>

void *__libc_malloc(size_t size);

static _Atomic uint64_t *count = MAP_FAILED;

__attribute__((constructor)) static void map(void) {
    int file = open("allocations", O_RDWR);
    count = mmap(NULL, sizeof *count, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
    close(file);
}

void *malloc(size_t size) {
    if (count != MAP_FAILED) atomic_fetch_add_explicit(count, 1, memory_order_relaxed);
    return __libc_malloc(size);
}
