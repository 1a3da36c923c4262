/// The users' reads that a replica has given to the storage, with what to do if they are given up.
struct OpenReads: Sendable {
    typealias Failure = @Sendable (isolated Partition) -> Void

    private var failures: [UInt64: Failure] = [:]
    private var lastTicket: UInt64 = 0

    mutating func add(_ failure: @escaping Failure) -> UInt64 {
        lastTicket += 1
        failures[lastTicket] = failure
        return lastTicket
    }

    /// Returns false if the read was given up, so that its result must be ignored.
    mutating func end(_ ticket: UInt64) -> Bool { failures.removeValue(forKey: ticket) != nil }

    /// Gives up all reads, and returns their failures with the oldest first.
    mutating func takeAll() -> [Failure] {
        defer { failures.removeAll() }
        return failures.sorted { $0.key < $1.key }.map(\.value)
    }
}
