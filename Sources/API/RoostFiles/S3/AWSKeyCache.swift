internal import NIOConcurrencyHelpers
internal import RoostAPI
internal import RoostModel

/// Caches the AWS access keys that a source provides, and renews them before they expire. Times are microseconds since
/// 1970.
struct AWSKeyCache: Sendable {
    private struct Entry {
        var keys: Result<AWSKeys, S3Failure>
        var renewsAt: Int64

        init(_ loaded: Result<AWSKeys, S3Failure>, replacing former: AWSKeys?, now: Int64) {
            let second: Int64 = 1_000_000
            if case .success(let new) = loaded {
                // Keys are renewed halfway through their lifetime. Keys without an expiry time, such as those from a
                // file, are loaded again after a minute.
                keys = loaded
                renewsAt = now + max(second, new.expiresAt.map { ($0 - now) / 2 } ?? 60 * second)
            } else if let former, former.expiresAt ?? .max > now {
                keys = .success(former)
                renewsAt = now + 10 * second
            } else {
                keys = loaded
                renewsAt = now + second
            }
        }
    }

    let source: AWSKeySource
    let outbound: any OutboundHTTP
    let now: @Sendable () -> Int64
    private let entry = NIOLockedValueBox<Entry?>(nil)
    private let renewals = CallGate(atOnce: 1, share: 4_096)

    /// Returns the cached keys, or loads new ones if those are due for renewal.
    /// - Parameter refused: keys that S3 no longer accepts. They are returned again if the source has no others.
    func keys(replacing refused: AWSKeys? = nil) async throws -> AWSKeys {
        if let keys = try cached(unless: refused) { return keys }
        return try await renewals.run(for: .everybody) {
            if let keys = try cached(unless: refused) { return keys }
            let loaded = await load()
            // A failure is not cached if the caller was cancelled, because that says nothing about the source.
            try Task.checkCancellation()
            let former = try? entry.withLockedValue { $0 }?.keys.get()
            let next = Entry(loaded, replacing: former == refused ? nil : former, now: now())
            entry.withLockedValue { $0 = next }
            return try next.keys.get()
        }
    }

    private func load() async -> Result<AWSKeys, S3Failure> {
        do { return .success(try await source.load(through: outbound)) } catch { return .failure(error) }
    }

    private func cached(unless refused: AWSKeys?) throws -> AWSKeys? {
        guard let entry = entry.withLockedValue({ $0 }), now() < entry.renewsAt else { return nil }
        let keys = try entry.keys.get()
        return keys == refused ? nil : keys
    }
}
