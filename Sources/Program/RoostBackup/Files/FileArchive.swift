internal import Crypto
internal import Foundation
internal import NIOCore
internal import RoostChat
internal import RoostCore
internal import RoostFiles
internal import RoostModel
internal import RoostStorage
internal import RoostSystem

/// The archives through which backups and exports carry data that is kept outside the log. Files are the only feature
/// with such data.
let blobArchives: [any BlobArchive] = [FileArchive()]

/// Copies uploaded files into backups and exports, and back out of them. It transfers them through the HTTP routes for
/// operators in `TransferRoutes`.
struct FileArchive: BlobArchive {
    /// The most unreadable files that are skipped before a backup or export fails. Each of them costs the whole time
    /// for which the client retries a request.
    private static let maxUnreadable = 16

    var folder: String { FileDirectory.name }

    // MARK: Backups

    func backUp(_ partition: PartitionID, from client: DataClient, into copies: inout BlobCopies) async throws
        -> [SavedBlob]
    {
        var changed = [SavedBlob]()
        var page = [FileRecord]()
        repeat {
            page = try await client.ask(FilesRead(after: page.last?.id), of: partition)
            for record in page where record.stage == .stored {
                let id = record.id.description
                var blob = copies.saved[id] ?? copies.earlier[id].flatMap { $0.objects == nil ? nil : $0 }
                if blob == nil { blob = try await copy(record, from: client, into: &copies) }
                guard var blob else { continue }
                let steps = [.receive(digest: record.digest), .store] + record.uses.map(FileCommand.Step.use)
                blob.commands = blob.commands.prefix(1) + steps.map { Command(FileCommand(record.id, $0)) }
                if blob != copies.saved[id] { changed.append(blob) }
            }
        } while page.count == FilesRead.limit
        return changed
    }

    /// Downloads a file into the backup. The returned blob has only one command so far, which announces the file's
    /// upload. Returns nil if the file was removed in the meantime.
    private func copy(_ record: FileRecord, from client: DataClient, into copies: inout BlobCopies) async throws
        -> SavedBlob?
    {
        let attachment: Attachment
        do {
            attachment = try await client.ask(AnnouncementRead(of: record.id))
        } catch let refusal as DataClient.Refusal where refusal.status == 404 {
            return nil
        }
        let announcement = Command(FileCommand(record.id, .announce(attachment, owner: record.owner, cost: 0)))
        var objects: [ObjectName]? = []
        do {
            guard try await client.download(record, write: { objects?.append(try await copies.writer.add($0)) }) else {
                return nil
            }
            copies.newCount += 1
        } catch let error as NodeRunError where error.exitCode == NodeRunError.Code.unavailable.rawValue {
            try await pass(over: record, after: error, from: client, unreadable: &copies.unreadable)
            objects = nil
        }
        return SavedBlob(id: record.id.description, objects: objects, commands: [announcement])
    }

    /// Skips a file that could not be downloaded, because one lost file must not prevent all backups and exports.
    /// Throws if too many files were skipped, or if the cluster cannot even return the file's record.
    private func pass(
        over record: FileRecord, after error: NodeRunError, from client: DataClient, unreadable: inout Set<String>
    ) async throws {
        guard unreadable.count < Self.maxUnreadable else { throw error }
        _ = try await client.ask(FilesRead(among: [record.id]))
        unreadable.insert(record.id.description)
    }

    /// Makes a restored partition's file records agree with the files in the backup. Another partition's snapshot may
    /// be older or newer than this one's, and its messages may use these files. So every saved file must have a record
    /// with all its uses. The cluster's periodic sweep later releases the uses that have no message.
    func reconcile(_ replay: inout LogReplay, with blobs: [SavedBlob]) throws {
        let saved = Set(blobs.map(\.id))
        let records = replay.state.files.rows
        try replay.delete(records.filter { $0.stage == .removed && saved.contains($0.id.description) })
        for some in blobs.chunks(of: FilesRead.limit) {
            let files = replay.state.files
            try replay.apply(some.flatMap(\.commands).filter { $0.as(FileCommand.self).map(files.lacks) ?? false })
        }
        // The snapshot has these files but the backup does not, because they were uploaded and deleted while the backup
        // ran.
        let unsaved = records.filter { $0.stage == .stored && !saved.contains($0.id.description) }
        try replay.apply(unsaved.map { Command(FileCommand($0.id, .release($0.uses))) })
    }

    /// Writes a restored partition's files into the data directory. When the node runs, it passes them on to the nodes
    /// that should hold them, or to the S3 bucket.
    func restore(
        _ replay: LogReplay, of partitions: Int, from store: BackupStore, objects: [String: [ObjectName]],
        in data: String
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

    func export(_ files: [FileID], from client: DataClient, to directory: String, unreadable: inout Set<String>)
        async throws
    {
        for file in files {
            let path = "\(directory)/\(file)"
            var bytes = ByteBuffer()
            guard !FileManager.default.fileExists(atPath: path), !unreadable.contains(file.description),
                let record = try await client.ask(FilesRead(among: [file])).first
            else { continue }
            do {
                guard try await client.download(record, write: { bytes.writeBytes($0) }) else { continue }
            } catch let error as NodeRunError where error.exitCode == NodeRunError.Code.unavailable.rawValue {
                try await pass(over: record, after: error, from: client, unreadable: &unreadable)
                continue
            }
            do { try Disk.replace(URL(fileURLWithPath: path), with: bytes) } catch {
                throw NodeRunError(accessing: path, error)
            }
        }
    }

    func `import`(_ files: [Attachment], for use: FileUse, by owner: UserID, line: Int, in job: Import) async throws {
        for attachment in files {
            let id = attachment.file
            let subject = "attachment \(ImportReport.quoted(attachment.name))"
            guard let bytes = job.file.bytes(of: attachment) else { continue }
            try await job.apply([Command(FileCommand(id, .announce(attachment, owner: owner, cost: 0)))], subject)
            guard let stage = try await job.client.ask(FilesRead(among: [id])).first?.stage, stage != .removed else {
                job.note(.attachments, line: line, "\(subject) is left out: the cluster has removed it")
                continue
            }
            if stage != .stored { _ = try await job.client.call("PUT", "uploads/\(id)", Array(bytes)) }
            let results = try await job.apply(
                [Command(FileCommand(id, .use(use)))], allowing: [.limitExceeded], subject)
            if results.first == .rejected(.limitExceeded) {
                job.note(.attachments, line: line, "\(subject) is left out: too many messages have the same file")
            }
        }
    }
}

extension FileTable {
    /// Whether a saved file's command has yet to take effect.
    fileprivate func lacks(_ command: FileCommand) -> Bool {
        guard let record = self[command.file] else { return true }
        switch command.step {
        case .use(let use): return !record.uses.contains(use)
        case .receive, .store: return record.stage != .stored
        case .announce, .release, .forget: return false
        }
    }
}

extension DataClient {
    /// Passes a file to `write` in parts, and checks its digest. Returns false if it was removed in the meantime.
    fileprivate func download(_ record: FileRecord, write: (Data) async throws -> Void) async throws -> Bool {
        var hash = SHA256()
        var part = Data()
        var offset = 0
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
