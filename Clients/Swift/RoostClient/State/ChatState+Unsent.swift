internal import RoostModel

/// Decides what becomes of operations that change or reply to a message that has no seq yet, because no node has
/// accepted it. Such an operation names the message as its `target`, and waits on the device.
/// docs/internals/sdk-behaviour.md has the rules.
extension ChatState {
    static let notSent: RoostError = RoostError(.unknownMessage, "the message that this refers to was not sent")

    func pendingRecord(_ id: MessageID) -> PendingRecord? { pending.first { $0.operation.id == id } }

    /// The operations that are ready to be sent, in order, because they wait for neither a file nor another message. A
    /// reply that waits for its target holds back the later messages of its conversation, so that they keep their
    /// order. A reply whose target is still uploading does not.
    var writable: [PendingRecord] {
        var uploading: Set<MessageID> = []
        var held: Set<ConversationID> = []
        var found: [PendingRecord] = []
        for record in pending where record.refusal == nil {
            let operation = record.operation
            if !record.uploads.isEmpty || record.target.map(uploading.contains) == true {
                uploading.insert(operation.id)
            } else if record.target != nil {
                if operation.isSend { held.insert(operation.conversation) }
            } else if !operation.isSend || !held.contains(operation.conversation) {
                found.append(record)
            }
        }
        return found
    }

    /// The messages for which an edit or a deletion waits.
    var targetsToWithdraw: [MessageID] {
        pending.filter { ["edit", "delete"].contains($0.operation.op) }.compactMap(\.target)
    }

    /// Clears `isUnsent` on the messages that are ready to be sent, and returns their ids. Call this while there is a
    /// connection. The messages may be sent once that change is stored.
    mutating func release() -> [MessageID] {
        let released = writable.filter { $0.isUnsent == true }
        for var record in released {
            record.isUnsent = nil
            keep(record)
        }
        return released.map(\.operation.id)
    }

    /// Marks a message as unsent again, because the session has given it back before any node could have it.
    mutating func withdrawn(_ id: MessageID) {
        guard var record = pendingRecord(id) else { return }
        record.isUnsent = true
        keep(record)
    }

    /// Gives the seq of a message that was accepted to the operations that wait for it.
    mutating func resolve(_ id: MessageID, as seq: UInt64) {
        for var record in pending where record.target == id {
            if record.operation.isSend { record.operation.replyTo = seq } else { record.operation.seq = seq }
            record.target = nil
            keep(record)
        }
    }

    /// Resolves the waiting operations that can be decided without a node. Each of them may affect others, so the loop
    /// starts over after every change.
    mutating func settle() {
        var place = 0
        while place < pending.count { place = settle(pending[place]) ? 0 : place + 1 }
    }

    /// Resolves one waiting operation if possible, and returns whether anything has changed.
    private mutating func settle(_ waiting: PendingRecord) -> Bool {
        guard let id = waiting.target else { return false }
        let operation = waiting.operation
        guard var target = pendingRecord(id) else {
            var plain = waiting
            plain.target = nil
            if operation.isSend { keep(plain) } else { forget(operation.id) }
            return true
        }
        let hasFailed = target.refusal != nil
        let isUnsent = hasFailed || target.isUnsent == true
        switch operation.op {
        case "delete" where isUnsent:
            forget(id)
            forget(operation.id)
        case "edit" where isUnsent:
            target.operation.content = operation.content
            target.operation.mentions = operation.mentions ?? target.operation.mentions
            if operation.setsPreview == true { target.operation.preview = operation.preview }
            target.operation.preview = target.operation.preview?.kept(with: operation.content)
            keep(target)
            forget(operation.id)
        default:
            guard hasFailed, waiting.refusal == nil else { return false }
            refused(operation.id, Self.notSent)
        }
        return true
    }
}
