internal import RoostChat

/// All replicas share `cache_bytes`, so that one with a huge channel can have more than the others.
final class CacheBudget {
    /// Two rounds of each cache's hand: enough to evict every small value that is written.
    private static let evictionSteps = 32

    private let context: NodeContext
    private let replicas: Replicas
    /// As of the last trim.
    private(set) var bytes = 0
    private var rowsRead: UInt64 = 0

    init(_ context: NodeContext, _ replicas: Replicas) { (self.context, self.replicas) = (context, replicas) }

    private var limit: Int { context.configuration.durability.cacheBytes }

    /// Called at the end of a turn. At 64 bytes a row, it trims once the caches have grown by a sixty-fourth.
    func trimIfGrown() { if context.counters.stateRowsRead.value - rowsRead > limit / (64 * 64) { trim() } }

    /// Cached values grow without any read too, but slowly.
    func trim(tick: UInt64) { if tick % 50 == 0 || bytes > limit { trim() } }

    private func trim() {
        // A failed load that no answer depended on is noticed here at the latest.
        let trusted = replicas.all.filter { partition in partition.onCore { !$0.abandonsDistrusted() } }
        rowsRead = context.counters.stateRowsRead.value
        for step in 0...Self.evictionSteps {
            bytes = trusted.reduce(0) { sum, partition in
                let bytes = partition.onCore {
                    if step > 0 { $0.state.evict() }
                    return inPlace(&$0.state) { $0.cachedBytes }
                }
                return sum + bytes
            }
            if bytes <= limit { return }
        }
    }
}
