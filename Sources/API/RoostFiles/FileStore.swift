internal import Crypto
internal import Foundation
internal import Logging
internal import NIOConcurrencyHelpers
internal import NIOCore
internal import RoostAPI
internal import RoostChat
internal import RoostCore
internal import RoostHTTPServer
internal import RoostModel
internal import RoostNode
internal import RoostSystem

/// The bytes of files, as one node sees them. An upload lands on this node's disk first. From there it goes to the bucket,
/// or the replicas of its partition fetch it, in the same way as they would after losing a disk.
///
/// During a rehearsal the bucket may still belong to the live cluster. It is then only read, and files stay on disks.
final class FileStore: Sendable {
    struct State {
        var fetches: [FileID: Task<FileCopyRead.Progress, Never>] = [:]
        /// The files being uploaded here, once for each attempt.
        var uploads: [FileID] = []
        var fetchSlots = SharedBudget<UserID>(64)
        /// Why fetches failed, until somebody asks.
        var failures: [FileID: FileCopyRead.Progress] = [:]
        /// Copies here with a bad block. They stay until they are replaced: their other blocks may be the last ones.
        var damaged: Set<FileID> = []
        var questions = 0
        /// Turns for asking each other node for a block.
        var links: [NodeID: CallGate] = [:]
        var agenda = FileAgenda()
        var counts = FileCounts()
        var upkeep: Task<Void, Never>?
        var diskWatch: RepeatedTask?
    }

    /// Of other nodes, being answered at once.
    private static let maxQuestions = 512
    /// Of one file at once. Each takes space on the disk that the daily allowance does not count.
    private static let maxAttempts = 2

    let node: any NodeService
    let directory: FileDirectory
    let bucket: S3Bucket?
    let pace: FilePace
    let logger: Logger
    let state = NIOLockedValueBox(State())
    private let core: any EventLoop

    init(node: any NodeService, dataDirectory: String, core: any EventLoop, bucket: S3Bucket? = nil, logger: Logger) {
        let settings = node.configuration.features.files
        self.node = node
        self.core = core
        self.logger = logger
        directory = FileDirectory(
            "\(dataDirectory)/\(FileDirectory.name)", partitions: node.configuration.partitions,
            minFreeBytes: settings.minFreeBytes)
        self.bucket = bucket
        pace = FilePace(bytesPerSecond: settings.bytesPerSecond)
    }

    /// With the bucket of `files.s3`, if there is one.
    convenience init(_ services: Services) throws(NodeRunError) {
        let node = services.node
        var bucket: S3Bucket?
        if let settings = node.configuration.features.files.s3 {
            let environment = ProcessInfo.processInfo.environment
            do {
                bucket = try S3Bucket(
                    settings, environment: environment, outbound: services.outbound, now: { node.wall() })
            } catch {
                throw NodeRunError(.configuration, "files.s3: \(error)")
            }
        }
        self.init(
            node: node, dataDirectory: services.dataDirectory, core: services.core, bucket: bucket,
            logger: services.logger)
    }

    /// Before the first upload.
    func start() {
        directory.discardDrafts()
        state.withLockedValue { $0.upkeep = Task { await self.keepUp() } }
        let watch: RepeatedTask = core.scheduleRepeatedTask(initialDelay: .seconds(1), delay: .seconds(1)) {
            [directory] _ in directory.watchDisk()
        }
        state.withLockedValue { $0.diskWatch = watch }
    }

    /// While the node still runs: what waits for it needs its event loop in order to end.
    func stop() {
        state.withLockedValue { $0.upkeep.take() }?.cancel()
        state.withLockedValue { $0.diskWatch.take() }?.cancel()
        for fetch in state.withLockedValue({ $0.fetches.values }) { fetch.cancel() }
    }

    // MARK: Uploads

    /// Returns once the file is durable and may be sent.
    /// - Parameter next: returns exactly so many more bytes of the upload.
    func upload(_ record: FileRecord, next: (Int) async throws -> ByteBuffer) async throws {
        try state.withLockedValue { state in
            guard state.uploads.count(where: { $0 == record.id }) < Self.maxAttempts else {
                throw Problem.rateLimited("this file is being uploaded already")
            }
            state.uploads.append(record.id)
        }
        defer {
            state.withLockedValue {
                if let index = $0.uploads.firstIndex(of: record.id) { $0.uploads.remove(at: index) }
            }
            changed(record.id)
        }
        var received = record
        try await writeCopy(of: record, for: record.owner) { block in
            try await next(min(FileDirectory.blockSize, Int(record.size) - block * FileDirectory.blockSize))
        } accept: { digest in
            // Of two uploads with different bytes, only one may ever become a copy.
            let other = Problem.conflict("other bytes were already uploaded for this file")
            try await node.apply(FileCommand(record.id, .receive(digest: digest)), explaining: [.conflict: other])
            received.digest = digest
        }
        if let bucket, await !node.isRehearsal() {
            try await move(received, to: bucket, for: record.owner)
        } else {
            try await replicate(received)
        }
        try await node.apply(FileCommand(record.id, .store))
        state.withLockedValue { $0.counts.uploadedBytes += Int(record.size) }
    }

    /// Writes the blocks to the disk, and keeps them if `accept` takes their digest.
    func writeCopy(
        of record: FileRecord, for user: UserID, block: (Int) async throws -> ByteBuffer,
        accept: (String) async throws -> Void
    ) async throws {
        let size = Int(clamping: record.size)
        var draft = try await directory.makeDraft(size: size)
        defer { directory.discard(draft) }
        var hash = SHA256()
        for number in 0..<FileDirectory.blocks(in: size) {
            try await pace.wait(toMove: FileDirectory.blockSize, for: user)
            let bytes = try await block(number)
            bytes.withUnsafeReadableBytes { hash.update(bufferPointer: $0) }
            try await directory.append(bytes, to: &draft)
        }
        try await accept(hex(hash.finalize()))
        // The syncs cost as much as several blocks, or tiny files could keep the disk busy.
        try await pace.wait(toMove: 4 * FileDirectory.blockSize, for: user)
        try await directory.keep(draft, as: record.id)
        state.withLockedValue { _ = $0.damaged.remove(record.id) }
    }

    func move(_ record: FileRecord, to bucket: S3Bucket, for user: UserID) async throws {
        try await bucket.put(record.id, size: Int(record.size), for: user) { number in
            try await pace.wait(toMove: FileDirectory.blockSize, for: user)
            return try await block(number, of: record.id)
        }
        // If the file was removed meanwhile, its leader may have deleted the object before it was there.
        if try await node.ask(FilesRead(among: [record.id])).allSatisfy({ $0.stage == .removed }) {
            try await bucket.delete(record.id)
        }
        try await directory.delete(record.id)
    }

    // MARK: Downloads

    /// The beginning of the range: at least one byte.
    /// - Parameter limit: of a read from the bucket. From a disk it is one block.
    func read(
        _ range: Range<Int>, of file: FileID, for user: UserID, atMost limit: Int = S3Bucket.readSize
    ) async throws -> ByteBuffer {
        let wanted = range.prefix(bucket == nil ? FileDirectory.blockSize : limit)
        try await pace.wait(toMove: max(wanted.count, FileDirectory.blockSize), for: user)
        var found = try await bucket?.get(wanted, of: file)
        if found == nil {
            let (number, offset) = range.lowerBound.quotientAndRemainder(dividingBy: FileDirectory.blockSize)
            let bytes = try await block(number, of: file)
            found = bytes.getSlice(
                at: bytes.readerIndex + offset, length: min(range.count, bytes.readableBytes - offset))
        }
        guard let found, found.readableBytes > 0 else { throw Self.noCopy }
        state.withLockedValue { $0.counts.downloadedBytes += found.readableBytes }
        return found
    }

    static let noCopy = Problem.unavailable("no node that has this file can be reached; try again")
}

extension FileStore: FileHost {
    func changed(_ file: FileID) {
        let partition = PartitionID(of: file.uuid, count: node.configuration.partitions)
        state.withLockedValue { $0.agenda.note(file, in: partition) }
    }

    func answer(_ request: ReadRequest, _ reply: @escaping @Sendable (ReadAnswer) -> Void) {
        let hasRoom = state.withLockedValue { state in
            guard state.questions < Self.maxQuestions, state.upkeep != nil else { return false }
            state.questions += 1
            return true
        }
        guard hasRoom else { return reply(.failure(.unavailable)) }
        Task(priority: .background) {
            let answer: ReadAnswer =
                switch request.read {
                case let read as FileCopyRead: read.answer(await progress(of: read.record, from: read.source))
                case let read as FileBlockRead: read.answer(await ownBlock(Int(read.block), of: read.file))
                default: .failure(.invalid)
                }
            state.withLockedValue { state in
                state.questions -= 1
                if state.upkeep != nil { core.execute { reply(answer) } }
            }
        }
    }

    func hasHandedOver(ring version: UInt64) -> Bool {
        state.withLockedValue { $0.agenda.hasHandedOver(ring: version) }
    }

    var unfilledPartitions: Int { state.withLockedValue { $0.agenda.missing.count { $0 > 0 } } }

    var metrics: [MetricsView.Family] {
        state.withLockedValue { $0.counts.families(missing: $0.agenda.missing.reduce(0, +)) }
    }
}

/// For `/metrics`.
struct FileCounts {
    var uploadedBytes = 0
    var downloadedBytes = 0
    var fetched = 0
    var damaged = 0
    var scrubbed = 0
    var refusedAsFull = 0
    /// As of each partition's last survey.
    var diskBytes: [PartitionID: Int] = [:]

    func families(missing: Int) -> [MetricsView.Family] {
        let all: [(String, String, Int)] = [
            ("uploaded_bytes_total", "Bytes of uploads that this node confirmed.", uploadedBytes),
            ("downloaded_bytes_total", "Bytes of files sent to clients.", downloadedBytes),
            ("fetched_total", "Copies of files fetched from other nodes.", fetched),
            ("damaged_total", "Copies of files found damaged.", damaged),
            ("scrubbed_total", "Copies of files read in full and found intact.", scrubbed),
            ("disk_full_total", "Copies of files not written for lack of space.", refusedAsFull),
            ("missing", "Files that should be on this node's disk and are not.", missing),
            ("disk_bytes", "Bytes of files on this node's disk at the last sweep.", diskBytes.values.reduce(0, +)),
        ]
        return all.map { name, help, value in
            MetricsView.Family(
                name: "roost_files_" + name, help: help, kind: name.hasSuffix("_total") ? .counter : .gauge,
                samples: [MetricsView.Sample(value: Double(value))])
        }
    }
}
