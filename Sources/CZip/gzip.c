#include "CZip.h"

#include <zlib.h>

size_t web_gzip(const unsigned char *bytes, size_t count, unsigned char *room, size_t capacity) {
    z_stream stream = {
        .next_in = (unsigned char *)bytes, .avail_in = count, .next_out = room, .avail_out = capacity};
    // 16 more than the largest window: a gzip file, and not one of zlib's own.
    if (deflateInit2(&stream, Z_BEST_COMPRESSION, Z_DEFLATED, 15 + 16, 9, Z_DEFAULT_STRATEGY) != Z_OK) return 0;
    int end = deflate(&stream, Z_FINISH);
    deflateEnd(&stream);
    return end == Z_STREAM_END ? stream.total_out : 0;
}
