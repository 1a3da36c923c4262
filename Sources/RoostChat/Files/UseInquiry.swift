internal import RoostCore
package import RoostModel

/// Finds out what became of the messages that a file's record lists. They are in other partitions, which alone know
/// whether the messages still exist and who may read them. Those are asked one after the other, the latest use first.
package struct UseInquiry: Sendable {
    package let record: FileRecord
    /// Uses whose partition did not answer are left out.
    package private(set) var found: [(use: FileUse, standing: FileUsesRead.Standing)] = []
    private let reader: UserID?
    private let partitions: Int
    private var unasked: [FileUse]

    /// For a reader it stops at the first message that they may read.
    package init(_ record: FileRecord, for reader: UserID?, partitions: Int) {
        self.record = record
        self.reader = reader
        self.partitions = partitions
        unasked = record.uses
    }

    /// Nil at the end.
    package var question: FileUsesRead? {
        let isSettled = reader != nil && found.contains { $0.standing == .readable }
        return unasked.isEmpty || isSettled ? nil : FileUsesRead(record.id, unasked.filter(isNext), for: reader)
    }

    package func answered(_ answer: Result<[FileUsesRead.Standing], Rejection>) -> UseInquiry {
        var next = self
        next.found += zip(unasked.filter(isNext), (try? answer.get()) ?? []).map { ($0, $1) }
        next.unasked.removeAll(where: isNext)
        return next
    }

    /// Asks all that is left, for a read.
    func completed() -> ReadStep<UseInquiry> {
        guard let question else { return .answer(self) }
        return .ask(question.request) { answer in { _ in answered(question.result(answer)).completed() } }
    }

    private func isNext(_ use: FileUse) -> Bool { home(of: use) == unasked.last.map(home) }
    private func home(of use: FileUse) -> PartitionID { PartitionID(of: use.conversation.uuid, count: partitions) }
}
