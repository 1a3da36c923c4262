internal import Foundation
internal import NIOCore
internal import RoostCore

/// Writes the *objects* of one backup, which are immutable files named by their hash. An object that the previous
/// backup already has can be shared instead of being written again.
struct ObjectWriter: Sendable {
    /// The average size of an object that holds a part of a list.
    private static let listBytes: UInt64 = 128 << 10

    let store: BackupStore
    private let number: Int
    /// The stored objects that can be shared, by the hash of their contents.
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

    /// Writes a list as one or more objects. The hash of each item decides whether an object ends after it, so that
    /// changing one item leaves the other objects as they were, and they can be shared.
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
