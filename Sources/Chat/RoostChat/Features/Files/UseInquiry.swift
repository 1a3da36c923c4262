internal import RoostCore

/// Finds out what has become of a file's *uses*, which are the messages that its record lists as attaching it. The
/// messages are in other partitions, which alone know whether they still exist and who may read them. Those partitions
/// are asked one after the other, beginning with that of the latest use.
package struct UseInquiry: Sendable {
    let record: FileRecord
    /// The uses that have been checked so far. Uses whose partition did not respond are left out.
    private(set) var found: [(use: FileUse, standing: FileUsesRead.Standing)] = []
    private let reader: UserID?
    private let rights: OpenGroupRights
    private let partitions: Int
    private var unasked: [FileUse]

    /// Creates an inquiry. If there is a `reader`, it stops at the first message that the reader may read.
    init(_ record: FileRecord, for reader: UserID?, with rights: OpenGroupRights = .membership, partitions: Int) {
        self.rights = rights
        self.record = record
        self.reader = reader
        self.partitions = partitions
        unasked = record.uses
    }

    /// Asks the remaining partitions, and results in the finished inquiry.
    func completed() -> ReadStep<UseInquiry> {
        let isSettled = reader != nil && found.contains { $0.standing == .readable }
        guard let partition = unasked.last.map(home), !isSettled else { return .answer(self) }
        let asked = unasked.filter { home(of: $0) == partition }
        let read = FileUsesRead(record.id, asked, for: reader).with(rights)
        return .ask(read.request) { result in
            var next = self
            next.found += zip(asked, (try? read.result(result).get()) ?? []).map { ($0, $1) }
            next.unasked.removeAll { home(of: $0) == partition }
            return { [next] _ in next.completed() }
        }
    }

    private func home(of use: FileUse) -> PartitionID { PartitionID(of: use.conversation.uuid, count: partitions) }
}
