package import RoostChat
internal import RoostCore
package import RoostModel

/// Keeps the bytes of files for a node, which itself knows only their records. Called on the core executor, so no
/// method may wait for the disk.
package protocol FileHost: Sendable {
    /// A replica here has applied a change of the file's record.
    func changed(_ file: FileID)
    /// Answers a `FileCopyRead` or `FileBlockRead`. `reply` must be called on the core executor.
    func answer(_ request: ReadRequest, _ reply: @escaping @Sendable (ReadAnswer) -> Void)
    /// Whether the nodes that should have them, by this version of the ring, have all files that are kept here.
    func hasHandedOver(ring version: UInt64) -> Bool
    /// Partitions of which files are known to be missing here.
    var unfilledPartitions: Int { get }
    var metrics: [MetricsView.Family] { get }
}

extension PartitionPlacement {
    /// Files belong with the replicas of their partition.
    package func holders(of file: FileID) -> [NodeID] {
        holders.isEmpty ? [] : holders[Int(PartitionID(of: file.uuid, count: holders.count).value)]
    }
}

/// A node's work on files: it ties sends to the files that they name, and connects the node with its `FileHost`.
final class FileKeeper: NodeFeature {
    let life: NodeLife
    private let parts: FeatureParts
    /// Nil in simulations, which have the records of files but not their bytes.
    fileprivate var host: (any FileHost)?

    init(_ parts: FeatureParts) {
        life = parts.life
        self.parts = parts
    }
    static func of(_ node: isolated Node) -> FileKeeper { node.features.files }

    func stop() { host = nil }
    var metrics: [MetricsView.Family] { host?.metrics ?? [] }
    var unfilledPartitions: Int { host?.unfilledPartitions ?? 0 }
    func hasHandedOver(ring version: UInt64) -> Bool { host?.hasHandedOver(ring: version) ?? true }

    func duties(seeds: inout SeededGenerator) -> [any AnyAssignment] {
        let settings = configuration.features.files
        return [Assignment(FileDuty(unusedSeconds: settings.unusedSeconds, sweepSeconds: settings.sweepSeconds))]
    }

    func applied(_ changes: [StateChange]) {
        for change in changes {
            if let record = change.written(FileRecord.self) { host?.changed(record.id) }
        }
    }

    func answer(_ call: ReadCall, from origin: NodeID) -> Bool {
        switch call.request.read {
        case is FileCopyRead, is FileBlockRead:
            host?.answer(call.request, callback { $0.parts.links.answer(call.id, of: origin, with: $1) })
            return true
        default: return false
        }
    }

    func screen(_ send: SendCommand, at stage: Screening.Stage, _ done: @escaping Screening.Completion) {
        switch stage {
        case .complete: lookUpFiles(of: send, done)
        case .judge: done(.accept(send))
        case .admit: claimFiles(of: send, done)
        }
    }

    /// Checks that the sender may read the files, and fills in what the uploaders said.
    private func lookUpFiles(of send: SendCommand, _ done: @escaping Screening.Completion) {
        let reads: [FileRead] = (send.details?.usedFiles ?? []).map { FileRead($0, for: send.sender) }
        parts.leaders.callEach(reads.map { .read($0.request) }) { outcomes in
            done(send.verdict(onFiles: zip(reads, outcomes).map { $0.result($1.answer) }))
        }
    }

    /// Records the uses. This comes before the send, so that no message ever names a file that is free to be removed.
    private func claimFiles(of send: SendCommand, _ done: @escaping Screening.Completion) {
        let use = FileUse(conversation: send.conversation, sender: send.sender, message: send.id)
        let claims: [Command] = (send.details?.usedFiles ?? []).map { Command(FileCommand($0, .use(use))) }
        parts.leaders.callEach(claims.map { .propose($0) }) { outcomes in
            done(send.verdict(onClaims: outcomes.map(\.result)))
        }
    }
}

/// The answers are in the order of `usedFiles`, where the attachments come before the pictures.
extension SendCommand {
    fileprivate func verdict(onFiles answers: [Result<Attachment, Rejection>]) -> Screening.Verdict {
        var send: SendCommand = self
        for (index, answer) in answers.enumerated() {
            switch answer {
            case .success(let attachment) where isAttachment(index): send.details?.attachments[index] = attachment
            case .success(let picture):
                guard picture.type.lowercased().hasPrefix("image/") else { return .settled(.rejected(.invalid)) }
            case .failure(.unknownFile) where !isAttachment(index): return .accept(send.withoutPictures)
            case .failure(let rejection): return .settled(.rejected(rejection))
            }
        }
        return .accept(send)
    }

    fileprivate func verdict(onClaims answers: [CommandResult]) -> Screening.Verdict {
        guard let index = answers.firstIndex(where: { $0 != .done }) else { return .accept(self) }
        guard case .rejected(let rejection) = answers[index] else { return .settled(.rejected(.unavailable)) }
        let losesPicture = !isAttachment(index) && (rejection == .unknownFile || rejection == .limitExceeded)
        return losesPicture ? .accept(withoutPictures) : .settled(answers[index])
    }

    /// Whether this place in `usedFiles` is that of an attachment, and not of a picture.
    private func isAttachment(_ index: Int) -> Bool { index < details?.attachments.count ?? 0 }

    /// A message may wait on a device for longer than an unused upload is kept, and must not be lost for that.
    private var withoutPictures: SendCommand {
        var send: SendCommand = self
        if let details { send.details?.extensions = details.extensions.withoutPictures }
        return send
    }
}

extension Node {
    package func keepFiles(in host: any FileHost) { features.files.host = host }
}
