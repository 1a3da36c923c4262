/// What `roost plan` calculates with. `docs/sizing.md` says how each figure is measured, and a test keeps the two equal.
enum UnitCost: String, CaseIterable {
    case messageMicroseconds = "CPU µs for a message, all nodes together"
    case deliveryMicroseconds = "CPU µs for a delivery"
    case sessionMicroseconds = "CPU µs a second for an idle session"
    case nodeMegabytes = "MB of memory for a busy node"
    case sessionKilobytes = "kB of memory for a session"
    case tlsKilobytes = "kB of memory for a session's TLS"
    case storedBytes = "bytes of disk for a message beyond its content, on each replica"

    var value: Double {
        switch self {
        case .messageMicroseconds: 458
        case .deliveryMicroseconds: 9.1
        case .sessionMicroseconds: 18
        case .nodeMegabytes: 198
        case .sessionKilobytes: 42
        case .tlsKilobytes: 44
        case .storedBytes: 315
        }
    }
}
