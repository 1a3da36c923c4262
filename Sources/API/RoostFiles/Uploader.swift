internal import NIOConcurrencyHelpers
package import NIOCore
internal import RoostAPI
internal import RoostChat
package import RoostCore
internal import RoostHTTPServer
package import RoostModel
internal import RoostNode
internal import RoostSystem

/// Begins users' uploads, and stores the files that other features of the server make for a user.
package final class Uploader: Sendable {
    /// A user may upload this many files a day, however small they are.
    private static let filesPerDay: Double = 10_000

    private let node: any NodeService
    private let store: NIOLockedValueBox<FileStore?> = NIOLockedValueBox(nil)

    init(node: any NodeService) { self.node = node }

    package var isEnabled: Bool { node.configuration.features.files.maxFileBytes > 0 }

    /// Sets the store for the files. `TransferRoutes` owns the store, and calls this once it has started.
    func keepFiles(in store: FileStore) { self.store.set(store) }

    /// Returns a new file id that hashes to the user's own partition. So one replicated log sees all of a user's
    /// uploads, and can enforce their daily allowance.
    func makeID(for user: UserID) -> FileID {
        let count = node.configuration.partitions
        var generator = SystemRandomNumberGenerator()
        while true {
            let id = UUID128.version7(milliseconds: UInt64(max(0, node.wall() / 1_000)), using: &generator)
            if PartitionID(of: id, count: count) == PartitionID(of: user.uuid, count: count) { return FileID(id) }
        }
    }

    /// Checks the description of a file, and charges the file to the user's daily allowance.
    func announce(_ attachment: Attachment, by user: UserID) async throws(Problem) {
        guard isEnabled else { throw .forbidden("uploads are turned off on this server") }
        let settings = node.configuration.features.files
        let allowance = settings.bytesPerDayUser
        try attachment.check(maxSize: settings.largestUploadBytes)
        let share = allowance > 0 ? max(Double(attachment.size) / Double(allowance), 1 / Self.filesPerDay) : 0
        let cost = Int64(share * Double(FileRecord.day))
        try await node.apply(
            FileCommand(attachment.file, .announce(attachment, owner: user, cost: cost)),
            explaining: [.rateLimited: .rateLimited("a user may upload \(allowance) bytes a day", UInt64(cost) * 1_000)]
        )
    }

    /// Stores bytes as if the user had uploaded them.
    /// - Parameter describe: sets the file's name and type.
    package func upload(
        _ bytes: ByteBuffer, for user: UserID, describe: (inout Attachment) -> Void
    ) async throws -> Attachment {
        guard let store = store.value else { throw Problem(Rejection.unavailable) }
        var attachment = Attachment(file: makeID(for: user), size: UInt64(bytes.readableBytes))
        describe(&attachment)
        try await announce(attachment, by: user)
        guard let record = try await node.ask(FilesRead(among: [attachment.file])).first else {
            throw Problem(.unknownFile)
        }
        var rest = bytes
        try await store.upload(record) { rest.readSlice(length: $0) ?? ByteBuffer() }
        return attachment
    }
}

extension Services {
    package var uploader: Uploader { shared { Uploader(node: node) } }
}
