internal import Foundation
internal import NIOCore
internal import RoostCore
internal import RoostServer

/// Writes the objects of one backup, except those that it can share with the backup before.
struct ObjectWriter: Sendable {
    /// On average, of an object that holds a list.
    private static let listBytes: UInt64 = 128 << 10

    let store: BackupStore
    private let number: Int
    /// By digest.
    private var stored: [String: ObjectName] = [:]
    private(set) var bytes = 0

    init(_ store: BackupStore, in number: Int, sharing names: [ObjectName]) {
        self.store = store
        self.number = number
        for name in names { share(name) }
    }

    mutating func share(_ name: ObjectName) { stored[name.digest] = name }

    mutating func add(_ data: Data) async throws -> ObjectName {
        bytes += data.count
        return try await store.add(data, in: number)
    }

    mutating func addShared(_ data: Data) async throws -> ObjectName {
        if let name = stored[ObjectName(of: data, in: nil).digest] { return name }
        let name = try await add(data)
        share(name)
        return name
    }

    /// An item itself decides whether an object ends after it, so that a change leaves the other objects as they were.
    mutating func add(list: [some WireValue]) async throws -> [ObjectName] {
        var names = [ObjectName]()
        var buffer = ByteBuffer()
        for place in list.indices {
            let start = buffer.readableBytes
            list[place].encode(into: &buffer)
            let item = buffer.readableBytesView.dropFirst(start)
            let isEnd = StableHash.of(item) % Self.listBytes < item.count || place == list.count - 1
            guard isEnd || buffer.readableBytes >= BackupStore.objectBytes else { continue }
            names.append(try await addShared(Data(buffer.readableBytesView)))
            buffer.clear()
        }
        return names
    }
}
