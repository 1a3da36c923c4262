// How `roost` allocates memory: see docs/internals/decisions/0049-the-cost-of-a-message.md. Both libraries read their
// settings before any Swift code could give them, so they are here.
#include <sqlite3.h>

// jemalloc looks for this name.
const char *malloc_conf =
    // Each thread has a cache of its own, so more arenas would only hold more unused memory.
    "narenas:2,"
    // Freed pages go back to the system within two seconds, even if the node has become idle.
    "dirty_decay_ms:2000,background_thread:true,max_background_threads:1,"
    // A huge page stays in memory as long as any part of it is used.
    "thp:never";

__attribute__((constructor)) static void configure_sqlite(void) {
    // SQLite would otherwise count each allocation under a lock that all connections share. Nothing reads those counts.
    sqlite3_config(SQLITE_CONFIG_MEMSTATUS, 0);
    // The pages that one statement of `BulkInsert` changes fit into this, so undoing it needs no temporary file.
    // A larger journal moves to a file in pieces of this size, and SQLite reports a full disk for a write of 128 KiB.
    sqlite3_config(SQLITE_CONFIG_STMTJRNL_SPILL, 124 << 10);
}
