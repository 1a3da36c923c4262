internal import RoostCore
internal import RoostModel

/// After a restore, removes those files of deleted accounts that no message attaches.
///
/// A backup copies the partitions at different moments. So a restore can bring back a file that was removed during the
/// backup, while the copy of another partition is too old to have the file's message. The regular sweep (`FileDuty`)
/// would wait for such a message to arrive.
extension FileRecord {
    static var reconciliation: ReconciliationStep { review(after: nil) }

    private static func review(after last: FileID?) -> ReconciliationStep {
        .plan { state in
            let page = state.files.page(after: last, limit: FilesRead.limit)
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
