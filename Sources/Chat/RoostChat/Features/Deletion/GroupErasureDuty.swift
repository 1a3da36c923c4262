internal import RoostCore
package import RoostModel

/// A leader's background job that erases deleted groups, one page of messages at a time.
///
/// The files that a page's messages use are released before the messages are erased, so a new leader finds whatever is
/// left. If the partition that holds a file does not respond, its own periodic sweep releases the file later.
package struct GroupErasureDuty: Duty {
    package enum Answer: Sendable {
        case page(FloorRaise, files: [FileID])
        /// The record of one file. The list is empty if the file is gone, or its partition did not respond.
        case records([FileRecord])
        case released
        case erased(CommandResult)
        case woken
    }

    private static let filesAtOnce: Int = 32
    /// The pause between two pages, which leaves the disks time for new messages.
    private static let pauseMilliseconds: Int = 20

    private var isBusy: Bool = false
    private var page: FloorRaise?
    private var files: [FileID] = []
    private var filesUnderWay: Int = 0

    package init() {}

    package mutating func receive(_ event: Event, _ state: PartitionState, now: DutyTime, into effects: inout Effects) {
        switch event {
        case .elected, .applied: break
        case .tick, .answered(.woken):
            guard !isBusy, let erasure = state.resident[GroupErasure.self].rows.first else { return }
            isBusy = true
            effects.append(.read(Self.nextPage(of: erasure), failed: .erased(.rejected(.unavailable))))
        case .answered(.page(let raise, let found)):
            page = raise
            files = found
            goOn(into: &effects)
        case .answered(.records(let records)):
            let uses = records.flatMap(\.uses).filter { $0.conversation == page?.conversation }
            guard let file = records.first?.id, !uses.isEmpty else { fallthrough }
            effects.append(.propose(Command(FileCommand(file, .release(uses))), then: .released))
        case .answered(.released):
            filesUnderWay -= 1
            goOn(into: &effects)
        case .answered(.erased(let result)):
            isBusy = false
            if result == .done { effects.append(.wake(afterMilliseconds: Self.pauseMilliseconds, .woken)) }
        }
    }

    private mutating func goOn(into effects: inout Effects) {
        while filesUnderWay < Self.filesAtOnce, let file = files.popLast() {
            filesUnderWay += 1
            effects.append(.ask(FilesRead(among: [file])) { .records((try? $0.get()) ?? []) })
        }
        guard filesUnderWay == 0, let raise = page.take() else { return }
        effects.append(.decide(Command(EraseGroupCommand(raise: raise)), then: Answer.erased))
    }

    private static func nextPage(of erasure: GroupErasure) -> ReadStep<Answer> {
        let id = erasure.conversation
        return .load(.conversations([id], for: nil)) { replica in
            let floor = replica.state.retention(of: id).floor
            let end = min(erasure.end, floor + RetentionDuty.messagesAnEntry)
            guard floor < end else { return .answer(.page(FloorRaise(conversation: id, seq: end), files: [])) }
            let query = MessageQuery(
                partition: replica.partition, conversation: id, wanted: .messages(for: nil), at: 0, after: floor,
                before: end + 1, limit: Int(end - floor), maxBytes: ReadLimits.bytes)
            return .lookUp(for: .everybody, .messages(in: [id])) { store in
                let page = try store.page(query)
                let raise = FloorRaise(conversation: id, seq: page.isWhole ? end : page.reached)
                return .page(raise, files: page.messages.flatMap(\.message.usedFiles).sortedOnce)
            }
        }
    }
}
