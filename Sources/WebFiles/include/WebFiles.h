#pragma once

#include <stddef.h>

/// One file of Web or Clients/JavaScript, as it was when the program was built.
struct web_file {
    /// From the repository's root.
    const char *path;
    const unsigned char *bytes;
    size_t count;
};

/// The files in turn, from 0; behind the last one `path` is NULL.
struct web_file web_file(size_t number);
