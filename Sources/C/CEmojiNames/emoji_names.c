#include "CEmojiNames.h"

// Debian's golang-github-kyokomi-emoji-dev has this table. It is read as text, and never compiled.
static const unsigned char table[] = {
#embed "/usr/share/gocode/src/github.com/kyokomi/emoji/v2/emoji_codemap.go"
    , 0};

const char *roost_emoji_names(void) { return (const char *)table; }
