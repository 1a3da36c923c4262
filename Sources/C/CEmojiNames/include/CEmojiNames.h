#pragma once

/// The short names of emoji, as a Go source file with lines such as `":tada:": "\U0001f389",`.
const char *roost_emoji_names(void);
