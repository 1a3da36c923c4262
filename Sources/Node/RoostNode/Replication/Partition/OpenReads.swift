/// Tracks the users' reads that a replica has given to the storage and that have not finished. Each has a failure
/// handler, which must be called if the replica gives the read up.
struct OpenReads: Sendable {
    typealias Failure = @Sendable (isolated Partition) -> Void

    private var failures: [UInt64: Failure] = [:]
    private var lastTicket: UInt64 = 0

    mutating func add(_ failure: @escaping Failure) -> UInt64 {
        lastTicket += 1
        failures[lastTicket] = failure
        return lastTicket
    }

    /// Removes a read that has finished. Returns false if the read was given up before, so that its result must be
    /// ignored.
    mutating func end(_ ticket: UInt64) -> Bool { failures.removeValue(forKey: ticket) != nil }

    /// Gives up all reads, and returns their failure handlers, the oldest first.
    mutating func takeAll() -> [Failure] {
        defer { failures.removeAll() }
        return failures.sorted { $0.key < $1.key }.map(\.value)
    }
}
