#include "CZip.h"

#include <errno.h>
#include <unistd.h>
#include <zlib.h>

static int put(int file, const unsigned char *bytes, long count) {
    for (long written; count > 0; bytes += written, count -= written) {
        if ((written = write(file, bytes, count)) <= 0) return -1;
    }
    return 0;
}

long roost_unzip(long zip, long offset, long packed, long is_deflated, long file, long size) {
    unsigned char input[1 << 15], output[1 << 15];
    z_stream stream = {0};
    if (inflateInit2(&stream, -MAX_WBITS) != Z_OK) return errno = ENOMEM, -1;
    uLong sum = crc32(0, Z_NULL, 0);
    int outcome = 0, state = Z_OK;
    while (outcome == 0 && packed > 0 && state != Z_STREAM_END) {
        long count = pread(zip, input, packed < (long)sizeof input ? packed : (long)sizeof input, offset);
        if (count <= 0) {
            outcome = count < 0 ? -1 : -2;
            break;
        }
        offset += count, packed -= count;
        stream.next_in = input, stream.avail_in = (uInt)count;
        do {
            if (is_deflated) {
                stream.next_out = output, stream.avail_out = sizeof output;
                state = inflate(&stream, Z_NO_FLUSH);
                count = sizeof output - stream.avail_out;
            }
            const unsigned char *bytes = is_deflated ? output : input;
            size -= count;
            sum = crc32(sum, bytes, (uInt)count);
            int is_sound = size >= 0 && (state == Z_OK || state == Z_STREAM_END || state == Z_BUF_ERROR);
            outcome = is_sound ? put(file, bytes, count) : -2;
        } while (is_deflated && outcome == 0 && state == Z_OK && stream.avail_out == 0);
    }
    inflateEnd(&stream);
    return outcome != 0 ? outcome : size != 0 ? -2 : (long)sum;
}
