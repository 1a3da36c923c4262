internal import RoostModel
internal import Synchronization

/// The accepted messages that their receivers still lack, and other broken promises.
final class PhoneLedger: Sendable {
    private struct State {
        var owed: [MessageID: Int] = [:]
        /// Those that came before their sender's answer, or a second time.
        var early: Set<MessageID> = []
        var accepted = 0
        var faults: [String] = []
    }

    private let state = Mutex(State())

    /// Once for each message.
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

    /// The users who lack something, ascending.
    var waiting: [Int] { state.withLock { Set($0.owed.values).sorted() } }
    var counts: (accepted: Int, owed: Int) { state.withLock { ($0.accepted, $0.owed.count) } }
    var faults: [String] { state.withLock { $0.faults } }
}
