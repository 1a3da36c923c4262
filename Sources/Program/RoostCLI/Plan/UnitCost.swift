/// What `roost plan` calculates with. `docs/reference/performance.md` says how each figure is measured, and a test
/// keeps the two equal.
enum UnitCost: String, CaseIterable {
    case messageMicroseconds = "CPU µs for a message, all nodes together"
    case deliveryMicroseconds = "CPU µs for a delivery"
    case returningVisitMicroseconds = "CPU µs for a visit that lists what has changed, all nodes together"
    case wholeListVisitMicroseconds = "CPU µs for a visit with the whole list, all nodes together"
    case handshakeMicroseconds = "CPU µs of a visit for its TLS handshake"
    case furtherNodeMicroseconds = "CPU µs of a visit for each node that it asks beyond three"
    case messageLoopPercent = "% of a message's CPU time that the event loops take"
    case visitLoopPercent = "% of a visit's CPU time that the event loops take"
    case sessionMicroseconds = "CPU µs a second for an idle session"
    case linkMicroseconds = "CPU µs a second for each other node that an idle node checks"
    case busyLinkMicroseconds = "CPU µs a second more for each such node beyond two, while messages are written"
    case partitionMicroseconds = "CPU µs a second for an idle partition, all replicas together"
    case nodeMegabytes = "MB of memory for a busy node"
    case cachedUserKilobytes = "kB of cache for a user with 28 conversations, all nodes together"
    case sessionKilobytes = "kB of memory for a session"
    case tlsSessionKilobytes = "kB of memory for a session with TLS"
    case presenceBytes = "bytes of memory on every node for a session anywhere"
    case storedBytes = "bytes of disk for a message beyond its content, on each replica"
    case accountKilobytes = "kB of disk for an account with ten conversations, on each replica"

    var value: Double {
        switch self {
        case .messageMicroseconds: 4_200
        case .deliveryMicroseconds: 16
        case .returningVisitMicroseconds: 17_900
        case .wholeListVisitMicroseconds: 33_500
        case .handshakeMicroseconds: 1_500
        case .furtherNodeMicroseconds: 480
        case .messageLoopPercent: 66
        case .visitLoopPercent: 83
        case .sessionMicroseconds: 1.1
        case .linkMicroseconds: 4_100
        case .busyLinkMicroseconds: 5_200
        case .partitionMicroseconds: 100
        case .nodeMegabytes: 140
        case .cachedUserKilobytes: 75
        case .sessionKilobytes: 31
        case .tlsSessionKilobytes: 26
        case .presenceBytes: 200
        case .storedBytes: 430
        case .accountKilobytes: 2.4
        }
    }
}
