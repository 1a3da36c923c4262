internal import NIOConcurrencyHelpers
internal import NIOCore
internal import RoostAPI
internal import RoostChat
internal import RoostCore
internal import RoostHTTPServer
package import RoostModel
package import RoostNode
internal import RoostSystem

/// Lets other features of the server read parts of uploaded files, with a user's permissions and at that user's
/// download rate.
package final class FileReader: Sendable {
    private let store: NIOLockedValueBox<FileStore?> = NIOLockedValueBox(nil)

    /// Sets the store to read from. `TransferRoutes` owns the store, and calls this once it has started.
    func readFiles(in store: FileStore) { self.store.set(store) }

    /// Returns a range of a file's bytes. The whole range is held in memory, so the caller must keep it small.
    package func read(_ range: Range<Int>, of file: FileID, for viewer: Viewer) async throws -> [UInt8] {
        let user = viewer.user
        guard let store = store.value else { throw Problem(Rejection.unavailable) }
        let size = try await store.node.ask(FileRead(file, for: user).with(viewer.rights)).size
        let range = range.clamped(to: 0..<Int(clamping: size))
        return try await store.explainingFailures {
            var bytes: [UInt8] = []
            while bytes.count < range.count {
                bytes += try await store.read(range.dropFirst(bytes.count), of: file, for: user).readableBytesView
            }
            return bytes
        }
    }
}

extension Services {
    package var fileReader: FileReader { shared { FileReader() } }
}
