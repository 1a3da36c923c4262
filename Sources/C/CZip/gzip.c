#include "CZip.h"

#include <zlib.h>

static size_t gzip(const void *bytes, size_t count, void *room, size_t capacity, int level, int memory) {
    z_stream stream = {
        .next_in = (unsigned char *)bytes, .avail_in = count, .next_out = room, .avail_out = capacity};
    // 16 more than the largest window: a gzip file, and not one of zlib's own.
    if (deflateInit2(&stream, level, Z_DEFLATED, 15 + 16, memory, Z_DEFAULT_STRATEGY) != Z_OK) return 0;
    int end = deflate(&stream, Z_FINISH);
    deflateEnd(&stream);
    return end == Z_STREAM_END ? stream.total_out : 0;
}

size_t web_gzip(const unsigned char *bytes, size_t count, unsigned char *room, size_t capacity) {
    return gzip(bytes, count, room, capacity, Z_BEST_COMPRESSION, 9);
}

size_t web_gzip_quickly(const void *bytes, size_t count, void *room, size_t capacity) {
    return gzip(bytes, count, room, capacity, Z_BEST_SPEED, 7);
}

size_t web_gunzip(const void *bytes, size_t count, void *room, size_t capacity, int *is_whole) {
    z_stream stream = {.next_in = (void *)bytes, .avail_in = count, .next_out = room, .avail_out = capacity};
    // With 32 more than the largest window, zlib accepts either header.
    if (inflateInit2(&stream, 15 + 32) != Z_OK) return *is_whole = 0;
    *is_whole = inflate(&stream, Z_FINISH) == Z_STREAM_END;
    inflateEnd(&stream);
    return stream.total_out;
}
