internal import RoostChat
internal import RoostCore

extension PeerFrame {
    /// What a line of the trace calls it.
    var traceName: String {
        switch self {
        case .raft(let list):
            return list.map { "raft/\($0.partition)/\($0.message.traceName)" }.joined(separator: " ")
        case .deliver(let list):
            return list.map { "deliver/\($0.partition)×\($0.items.count)" }.joined(separator: " ")
        default:
            guard let (name, value) = Mirror(reflecting: self).children.first else { return "\(self)" }
            return (name ?? "") + ((value as? [Any]).map { "×\($0.count)" } ?? "")
        }
    }
}

extension RaftMessage {
    var traceName: String {
        switch self {
        case .preVote(let term, _, _): "preVote(\(term))"
        case .preVoteReply(let term, let granted): "preVoteReply(\(term), \(granted))"
        case .vote(let term, let last, _, _): "vote(\(term), last \(last))"
        case .voteReply(let term, let granted): "voteReply(\(term), \(granted))"
        case .append(let term, let prev, _, let commit, let entries):
            "append(\(term), \(prev)+\(entries.count), commit \(commit))"
        case .appendReply(let term, let success, let index, _): "appendReply(\(term), \(success), \(index))"
        case .heartbeat(let term, let commit, let read, _): "heartbeat(\(term), commit \(commit), read \(read))"
        case .heartbeatReply(let term, let read, _): "heartbeatReply(\(term), read \(read))"
        case .timeoutNow(let term): "timeoutNow(\(term))"
        case .base(let term, let base): "base(\(term), \(base.index))"
        case .stored(let term, let index, let base): "stored(\(term), \(index), base \(base))"
        }
    }
}
