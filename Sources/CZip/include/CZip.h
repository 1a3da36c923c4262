#pragma once

#include <stddef.h>

/// Writes `bytes` to `room` as a gzip file. Returns its size, or 0 where it does not fit.
size_t web_gzip(const unsigned char *bytes, size_t count, unsigned char *room, size_t capacity);

/// Copies or inflates an entry of a zip into a file, and never writes more than `size`. Returns its CRC, -1 with `errno`,
/// or -2 if the entry is damaged.
long roost_unzip(long zip, long offset, long packed, long is_deflated, long file, long size);
