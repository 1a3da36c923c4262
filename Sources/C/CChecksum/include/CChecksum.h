#pragma once
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/// Adds bytes to the state of a CRC-32C with the processor's instruction. Returns false if it has none.
bool roost_crc32c(uint32_t *state, const void *bytes, size_t count);
