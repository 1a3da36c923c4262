internal import RoostModel
internal import Synchronization

/// Records what goes wrong in the phone benchmark: accepted messages that their receivers still lack, and other faults.
final class PhoneLedger: Sendable {
    private struct State {
        var owed: [MessageID: Int] = [:]
        /// The messages that arrived before their sender learnt that they were accepted, or that arrived a second time.
        var early: Set<MessageID> = []
        var accepted = 0
        var faults: [String] = []
    }

    private let state = Mutex(State())

    /// Records that the cluster has accepted a message. Call this method only once for each message.
    func accepted(_ id: MessageID, for receiver: Int) {
        state.withLock { state in
            state.accepted += 1
            if state.early.remove(id) == nil { state.owed[id] = receiver }
        }
    }

    func received(_ id: MessageID) {
        state.withLock { state in
            if state.owed.removeValue(forKey: id) == nil { state.early.insert(id) }
        }
    }

    func broke(_ fault: String) {
        state.withLock { if $0.faults.count < BenchProgress.maxFaults { $0.faults.append(fault) } }
    }

    /// The numbers of the users who still lack a message, in ascending order.
    var waiting: [Int] { state.withLock { Set($0.owed.values).sorted() } }
    var counts: (accepted: Int, owed: Int) { state.withLock { ($0.accepted, $0.owed.count) } }
    var faults: [String] { state.withLock { $0.faults } }
}
