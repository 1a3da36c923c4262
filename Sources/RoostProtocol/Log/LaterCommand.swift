/// Stands for what later versions bring, so that simulations can show what becomes of it. No build speaks its version.
public struct LaterCommand: Sendable, Equatable, StoredCommand, WireEmpty {
    public init() {}

    static var tag: CommandTag { .later }
    static var since: UInt16 { PeerFrameCodec.later }
    var home: HomePartition { .given }
}
