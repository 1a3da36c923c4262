internal import RoostChat
internal import RoostCore
import RoostModel

/// A file's record lists the messages that name it. They are in other partitions, which alone know whether the messages
/// still exist and who may read them.
extension Node {
    typealias Standings = [(use: FileUse, standing: FileUsesRead.Standing)]

    /// Checks that the sender may read the files, and fills in what the uploaders said.
    func lookUp(
        _ wanted: [Attachment], for sender: UserID, done: [Attachment] = [],
        _ completion: @escaping @Sendable (Result<[Attachment], Rejection>) -> Void
    ) {
        guard let file = wanted.dropFirst(done.count).first?.file else { return completion(.success(done)) }
        ask(FileRead(file, for: sender)) { [self] answer in
            guard case .success(let attachment) = answer else { return completion(answer.map { [$0] }) }
            onCore { $0.lookUp(wanted, for: sender, done: done + [attachment], completion) }
        }
    }

    /// Records the uses. This comes before the send, so that no message ever names a file that is free to be removed.
    func claimFiles(of send: SendCommand, from index: Int = 0, _ completion: @escaping @Sendable (Rejection?) -> Void) {
        guard let file = send.details?.attachments.dropFirst(index).first?.file else { return completion(nil) }
        let use = FileUse(conversation: send.conversation, sender: send.sender, message: send.id)
        _ = call(.propose(Command(FileCommand(file, .use(use))))) { [self] outcome in
            switch outcome {
            case .applied(.done): onCore { $0.claimFiles(of: send, from: index + 1, completion) }
            case .applied(.rejected(let rejection)): completion(rejection)
            default: completion(.unavailable)
            }
        }
    }

    /// Asks the partitions of the uses one after the other, the latest first. For a reader it stops at the first message
    /// that they may read. Uses whose partition does not answer are left out.
    func standings(
        of uses: [FileUse], _ file: FileID, for reader: UserID?, found: Standings = [],
        _ completion: @escaping @Sendable (Standings) -> Void
    ) {
        let isSettled = reader != nil && found.contains { $0.standing == .readable }
        guard let last = uses.last, !isSettled else { return completion(found) }
        let count = partitionCount
        let partition = PartitionID(of: last.conversation.uuid, count: count)
        let isThere = { (use: FileUse) in PartitionID(of: use.conversation.uuid, count: count) == partition }
        let (asked, rest) = (uses.filter(isThere), uses.filter { !isThere($0) })
        ask(FileUsesRead(file, asked, for: reader)) { [weak self] answer in
            let more: Standings = zip(asked, (try? answer.get()) ?? []).map { ($0, $1) }
            self?.onCore { $0.standings(of: rest, file, for: reader, found: found + more, completion) }
        }
    }

    /// Releases the uses whose message is gone or never came, and with the last of them the file.
    func review(_ record: FileRecord, _ completion: @escaping @Sendable () -> Void = {}) {
        guard record.stage != .removed, let now = removalTime else { return completion() }
        let patience = Int64(configuration.files.unusedSeconds) * 1_000_000
        let isUnused = record.uses.isEmpty && record.createdAt < now - patience
        let lastChance =
            configuration.planted.contains(.unsentFilesReleased) ? now : now - max(patience, Self.longestSend)
        standings(of: record.uses, record.id, for: nil) { [weak self] found in
            let ended = found.filter { $0.standing == .gone || $0.standing == .unsent && $0.use.claimedAt < lastChance }
            guard isUnused || !ended.isEmpty else { return completion() }
            let command = FileCommand(record.id, .release(ended.map(\.use)))
            self?.onCore { _ = $0.call(.propose(Command(command))) { _ in completion() } }
        }
    }

    /// A message that named the file was just deleted. If this is lost, the next sweep finds out.
    func review(_ file: FileID) {
        ask(FilesRead(among: [file])) { [weak self] answer in
            guard case .success(let records) = answer, let record = records.first else { return }
            self?.onCore { $0.review(record) }
        }
    }

    /// Microseconds. Far more than `proposal_timeout_ms` can be.
    private static let longestSend: Int64 = 3_600_000_000
}
