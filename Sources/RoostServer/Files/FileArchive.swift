internal import Crypto
internal import Foundation
internal import NIOCore
internal import RoostChat
internal import RoostCore
internal import RoostModel
internal import RoostStorage

/// Carries files into backups and exports and out of them, by the routes of `TransferRoutes` for operators.
struct FileArchive: BlobArchive {
    /// Each of them costs the client's whole patience.
    private static let maxUnreadable = 16

    var folder: String { FileDirectory.name }

    // MARK: Backups

    func backUp(
        _ partitions: [PartitionID], from client: DataClient, to store: BackupStore, into copies: inout BlobCopies
    ) async throws {
        let lists = try await concurrently(partitions) { [copied = copies.copied] partition -> [FileRecord] in
            var (new, page) = ([FileRecord](), [FileRecord]())
            repeat {
                page = try await client.ask(FilesRead(after: page.last?.id), of: partition)
                new += page.filter { $0.stage == .stored && !copied.contains($0.id.description) }
            } while page.count == FilesRead.limit
            return new
        }
        for record in lists.joined() where !copies.unreadable.contains(record.id.description) {
            do {
                var parts: [String] = []
                guard try await client.download(record, write: { parts.append(try await store.add($0)) }) else {
                    continue
                }
                copies.copied.insert(record.id.description)
                copies.added[record.id.description] = parts
                copies.bytes += Int(record.size)
            } catch let error as NodeRunError where error.exitCode == NodeRunError.Code.unavailable.rawValue {
                // One lost file must not prevent all backups.
                guard copies.unreadable.count < Self.maxUnreadable else { throw error }
                _ = try await client.ask(FilesRead(among: [record.id]))
                copies.unreadable.insert(record.id.description)
            }
        }
    }

    func isPrerequisite(_ command: Command, given copied: Set<String>) -> Bool {
        guard let command = command.as(FileCommand.self) else { return false }
        return switch command.step {
        case .store: copied.contains(command.file.description)
        // A message that was deleted after the cut comes back, and needs its file.
        case .release, .forget: !copied.contains(command.file.description)
        default: true
        }
    }

    /// The node passes the files on to their holders, or to the bucket.
    func restore(
        _ replay: LogReplay, of partitions: Int, from store: BackupStore, objects: [String: [String]], in data: String
    ) async throws {
        let directory = FileDirectory("\(data)/\(folder)", partitions: partitions, minFreeBytes: 0)
        for file in replay.state.storedFiles {
            guard let parts = objects[file.description] else { continue }
            var draft = try await directory.makeDraft(size: 0)
            for name in parts {
                var bytes = ByteBuffer(bytes: try await store.object(name))
                while bytes.readableBytes > 0,
                    let block = bytes.readSlice(length: min(bytes.readableBytes, FileDirectory.blockSize))
                {
                    try await directory.append(block, to: &draft)
                }
            }
            try await directory.keep(draft, as: file)
        }
    }

    // MARK: Exports

    func export(of message: Message, from client: DataClient, to directory: String) async throws {
        for file in message.attachments.map(\.file) {
            let path = "\(directory)/\(file)"
            var bytes = ByteBuffer()
            guard !FileManager.default.fileExists(atPath: path),
                let record = try await client.ask(FilesRead(among: [file])).first,
                try await client.download(record, write: { bytes.writeBytes($0) })
            else { continue }
            do { try Disk.replace(URL(fileURLWithPath: path), with: bytes) } catch {
                throw NodeRunError(accessing: path, error)
            }
        }
    }

    func imports(_ command: Command) -> Bool { command.as(FileCommand.self) != nil }

    func `import`(of send: SendCommand, line: Int, in job: Import) async throws {
        for attachment in send.details?.attachments ?? [] {
            let (id, subject) = (attachment.file, "attachment \(ImportReport.quoted(attachment.name))")
            guard let bytes = job.file.bytes(of: attachment) else { continue }
            try await job.apply([Command(FileCommand(id, .announce(attachment, owner: send.sender, cost: 0)))], subject)
            guard let stage = try await job.client.ask(FilesRead(among: [id])).first?.stage, stage != .removed else {
                job.note(.attachments, line: line, "\(subject) is left out: the cluster has removed it")
                continue
            }
            if stage != .stored { _ = try await job.client.call("PUT", "uploads/\(id)", Array(bytes)) }
            let use = FileUse(conversation: send.conversation, sender: send.sender, message: send.id)
            let results = try await job.apply([Command(FileCommand(id, .use(use)))], allowing: .limitExceeded, subject)
            if results.first == .rejected(.limitExceeded) {
                job.note(.attachments, line: line, "\(subject) is left out: too many messages have the same file")
            }
        }
    }
}

extension DataClient {
    /// Passes a file to `write` in parts, and checks its digest. Returns false if it was removed in the meantime.
    fileprivate func download(_ record: FileRecord, write: (Data) async throws -> Void) async throws -> Bool {
        var (hash, part, offset) = (SHA256(), Data(), 0)
        while offset < record.size {
            do {
                let bytes = try await call("GET", "files/\(record.id)?offset=\(offset)")
                offset += bytes.count
                part += bytes
            } catch let refusal as Refusal where refusal.status == 404 {
                return false
            }
            guard part.count >= BackupStore.objectBytes || offset >= record.size else { continue }
            hash.update(data: part)
            try await write(part)
            part = Data()
        }
        guard hex(hash.finalize()) == record.digest else {
            throw NodeRunError(.unavailable, "the cluster's copy of the file \(record.id) is damaged")
        }
        return true
    }
}
