package import RoostChat
internal import RoostCore
package import RoostModel

/// Stores the contents of files for a node, which itself knows only the files' records. The node calls it on its event
/// loop (the core executor), so no method may wait for the disk.
package protocol FileHost: Sendable {
    /// Tells the host that a local replica has applied a change to the file's record.
    func changed(_ file: FileID)
    /// Handles a `FileCopyRead` or `FileBlockRead`. `reply` must be called on the core executor.
    func answer(_ request: ReadRequest, _ reply: @escaping @Sendable (ReadAnswer) -> Void)
    /// Returns whether every file that is stored here has reached the nodes that should hold it, according to this
    /// version of the ring (the cluster's member list).
    func hasHandedOver(ring version: UInt64) -> Bool
    /// The number of partitions of which this node is known to lack files.
    var unfilledPartitions: Int { get }
    var metrics: [MetricsView.Family] { get }
}

extension PartitionPlacement {
    /// Returns the nodes that should store a file, which are those with a replica of the file's partition.
    package func holders(of file: FileID) -> [NodeID] {
        holders.isEmpty ? [] : holders[Int(PartitionID(of: file.uuid, count: holders.count).value)]
    }
}

/// A node's work on files. It checks the files that a new message names, records that the message uses them, and
/// connects the node with its `FileHost`.
final class FileKeeper: NodeFeature {
    let life: NodeLife
    private let parts: FeatureParts
    /// The store for the files' contents. It is nil in simulations, which have only the files' records.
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

    /// Checks that the sender may read the message's files, and fills in each attachment as its uploader described it.
    private func lookUpFiles(of send: SendCommand, _ done: @escaping Screening.Completion) {
        let reads = (send.details?.usedFiles ?? []).map { FileRead($0, for: send.sender) }
        parts.leaders.callEach(reads.map { .read($0.request) }) { outcomes in
            done(send.verdict(onFiles: zip(reads, outcomes).map { $0.result($1.answer) }))
        }
    }

    /// Records in each file's record that this message uses it. That is done before the message is proposed, so that no
    /// message ever names a file that may be removed as unused.
    private func claimFiles(of send: SendCommand, _ done: @escaping Screening.Completion) {
        let use = FileUse(conversation: send.conversation, sender: send.sender, message: send.id)
        let claims = (send.details?.usedFiles ?? []).map { Command(FileCommand($0, .use(use))) }
        parts.leaders.callEach(claims.map { .propose($0) }) { outcomes in
            done(send.verdict(onClaims: outcomes.map(\.result)))
        }
    }
}

/// Turns the results for a message's files into a verdict on the message. The results are in the order of `usedFiles`:
/// first the attachments, then other pictures, such as that of a link preview.
extension SendCommand {
    fileprivate func verdict(onFiles results: [Result<Attachment, Rejection>]) -> Screening.Verdict {
        var send = self
        for (index, result) in results.enumerated() {
            switch result {
            case .success(let attachment) where isAttachment(index): send.details?.attachments[index] = attachment
            case .success(let picture):
                guard picture.type.lowercased().hasPrefix("image/") else { return .settled(.rejected(.invalid)) }
            case .failure(.unknownFile) where !isAttachment(index): return .accept(send.withoutPictures)
            case .failure(let rejection): return .settled(.rejected(rejection))
            }
        }
        return .accept(send)
    }

    fileprivate func verdict(onClaims results: [CommandResult]) -> Screening.Verdict {
        guard let index = results.firstIndex(where: { $0 != .done }) else { return .accept(self) }
        guard case .rejected(let rejection) = results[index] else { return .settled(.rejected(.unavailable)) }
        let losesPicture = !isAttachment(index) && (rejection == .unknownFile || rejection == .limitExceeded)
        return losesPicture ? .accept(withoutPictures) : .settled(results[index])
    }

    /// Returns whether this index of `usedFiles` belongs to an attachment, and not to one of the other pictures.
    private func isAttachment(_ index: Int) -> Bool { index < details?.attachments.count ?? 0 }

    /// The same message without the pictures that are not attachments. A message may wait on a device for longer than
    /// an unused upload is kept, and must not be lost because such a picture is gone.
    private var withoutPictures: SendCommand {
        var send = self
        if let details { send.details?.extensions = details.extensions.withoutPictures }
        return send
    }
}

extension Node {
    package func keepFiles(in host: any FileHost) { features.files.host = host }
}
