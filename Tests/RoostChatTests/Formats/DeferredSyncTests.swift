import RoostChat
import RoostCore
import RoostModel
import Testing

@Suite struct DeferredSyncTests {
    /// The length of the caller's name is at the offset where an entry without a caller has its tag.
    @Test func aCallIsSyncedAtOnceWhateverItsNodeIsNamed() {
        for length in 1...64 {
            let node = NodeID(String(repeating: "n", count: length))
            let call = CallIdentity(caller: RaftPeer(node: node, store: StoreID(1)), id: 1, oldest: 1)
            let entry = StampedCommand(stamp: 1, call: call, command: Command(RingChange.remove(node)))
            #expect(!StampedCommand.mayWait(entry.encoded), "a name of \(length) characters")
        }
    }
}
