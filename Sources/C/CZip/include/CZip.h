#pragma once

#include <stddef.h>

/// Writes `bytes` to `room` as a gzip file. Returns its size, or 0 where it does not fit.
size_t web_gzip(const unsigned char *bytes, size_t count, unsigned char *room, size_t capacity);

/// The same for bytes that are sent only once, where time matters more than size.
size_t web_gzip_quickly(const void *bytes, size_t count, void *room, size_t capacity);

/// Unpacks a gzip or zlib stream until it ends, is damaged or has filled `room`. Returns the number of bytes written.
size_t web_gunzip(const void *bytes, size_t count, void *room, size_t capacity, int *is_whole);

/// Copies or inflates an entry of a zip into a file, and never writes more than `size`. Returns its CRC, -1 with `errno`,
/// or -2 if the entry is damaged.
long roost_unzip(long zip, long offset, long packed, long is_deflated, long file, long size);
