internal import RoostCore
internal import RoostModel

/// Removes the files of deleted accounts that no message names. A restore brings back files that were removed during
/// the backup, and an older partition may never have had a file's message. `FileDuty` would wait for such a message.
extension FileRecord {
    static var reconciliation: ReconciliationStep { review(after: nil) }

    private static func review(after last: FileID?) -> ReconciliationStep {
        .plan { state in
            let page: [FileRecord] = state.files.page(after: last, limit: FilesRead.limit)
            guard let last = page.last?.id else { return [] }
            return [reviewIfOwnerIsDeleted(page.filter { $0.stage != .removed }), review(after: last)]
        }
    }

    private static func reviewIfOwnerIsDeleted(_ records: [FileRecord]) -> ReconciliationStep {
        .read { _ in
            .load(.accounts(records.map(\.owner).sortedOnce)) { replica in
                .answer(records.filter { replica.state.account($0.owner)?.isDeleted == true }.map(\.review))
            }
        }
    }

    private var review: ReconciliationStep {
        .read { state in
            UseInquiry(self, for: nil, partitions: state.limits.partitions).completed().then { inquiry in
                guard inquiry.found.count == uses.count else { return .refuse(.unavailable) }
                // Another user's message, which forwards the file, may still be on its way.
                let ended: [FileUse] = inquiry.found.filter {
                    $0.standing == .gone || $0.standing == .unsent && $0.use.sender == owner
                }.map(\.use)
                let isNeeded = uses.isEmpty || !ended.isEmpty
                return .answer(isNeeded ? [.apply([Command(FileCommand(id, .release(ended)))])] : [])
            }
        }
    }
}
