internal import RoostCore

/// Finds out what became of the messages that a file's record lists. They are in other partitions, which alone know
/// whether the messages still exist and who may read them. Those are asked one after the other, the latest use first.
package struct UseInquiry: Sendable {
    let record: FileRecord
    /// Uses whose partition did not answer are left out.
    private(set) var found: [(use: FileUse, standing: FileUsesRead.Standing)] = []
    private let reader: UserID?
    private let partitions: Int
    private var unasked: [FileUse]

    /// For a reader it stops at the first message that they may read.
    init(_ record: FileRecord, for reader: UserID?, partitions: Int) {
        self.record = record
        self.reader = reader
        self.partitions = partitions
        unasked = record.uses
    }

    /// Asks all that is left.
    func completed() -> ReadStep<UseInquiry> {
        let isSettled = reader != nil && found.contains { $0.standing == .readable }
        guard let partition = unasked.last.map(home), !isSettled else { return .answer(self) }
        let asked = unasked.filter { home(of: $0) == partition }
        let read = FileUsesRead(record.id, asked, for: reader)
        return .ask(read.request) { answer in
            var next = self
            next.found += zip(asked, (try? read.result(answer).get()) ?? []).map { ($0, $1) }
            next.unasked.removeAll { home(of: $0) == partition }
            return { [next] _ in next.completed() }
        }
    }

    private func home(of use: FileUse) -> PartitionID { PartitionID(of: use.conversation.uuid, count: partitions) }
}
