internal import RoostChat
internal import RoostCore
import RoostModel

/// The node's account of its replicas' caches.
struct CacheState {
    /// Rows that each user has had loaded on the core executor.
    var loads: BucketTable<UserID>
    /// As of the last trim.
    var bytes = 0
    var rowsRead: UInt64 = 0

    init(_ configuration: ClusterConfig) {
        loads = BucketTable(RateLimit(configuration.limits.coldRowsPerSecondUser))
    }
}

/// All replicas share `cache_bytes`, so that one with a huge channel can have more than the others.
extension Node {
    /// Two rounds of each cache's hand: enough to evict every small value that is written.
    private static let evictionSteps = 32

    /// Called at the end of a turn. At 64 bytes a row, it trims once the caches have grown by a sixty-fourth.
    func trimCachesIfGrown() {
        let rows = context.counters.stateRowsRead.value - cache.rowsRead
        if rows > configuration.durability.cacheBytes / (64 * 64) { trimCaches() }
    }

    /// Cached values grow without any read too, but slowly.
    func trimCaches(tick: UInt64) {
        if tick % 50 == 0 || cache.bytes > configuration.durability.cacheBytes { trimCaches() }
    }

    private func trimCaches() {
        // A failed load that no answer depended on is noticed here at the latest.
        let replicas = sortedPartitions.filter { partition in partition.onCore { !$0.abandonsDistrusted() } }
        cache.rowsRead = context.counters.stateRowsRead.value
        for step in 0...Self.evictionSteps {
            cache.bytes = replicas.reduce(0) { sum, partition in
                let bytes = partition.onCore {
                    if step > 0 { $0.state.evict() }
                    return inPlace(&$0.state) { $0.cachedBytes }
                }
                return sum + bytes
            }
            if cache.bytes <= configuration.durability.cacheBytes { return }
        }
    }

    var cacheFamilies: [MetricsView.Family] {
        [
            .gauge(
                "roost_cache_bytes", "Estimated size of the accounts and conversations in memory.", Double(cache.bytes)),
            .counter(
                "roost_cache_rows_read_total", "Rows read to load accounts and conversations; a lookup counts as 16.",
                context.counters.stateRowsRead.value),
        ]
    }
}
