// Swift cannot compile a single function for a feature that only some processors have.
#include "CChecksum.h"

#ifdef __x86_64__
#include <nmmintrin.h>
#include <string.h>

__attribute__((target("crc32"))) bool roost_crc32c(uint32_t *state, const void *bytes, size_t count) {
    if (!__builtin_cpu_supports("sse4.2")) return false;
    const uint8_t *next = bytes;
    uint64_t crc = *state, word;
    for (; count >= sizeof word; count -= sizeof word, next += sizeof word) {
        memcpy(&word, next, sizeof word);
        crc = _mm_crc32_u64(crc, word);
    }
    for (; count > 0; count--) crc = _mm_crc32_u8(crc, *next++);
    *state = crc;
    return true;
}
#else
bool roost_crc32c(uint32_t *state, const void *bytes, size_t count) { return false; }
#endif
