internal import Foundation
internal import NIOCore
internal import RoostCore
package import RoostSystem

/// A place with backups. Objects never change. A backup exists once `latest` names its manifest, which is written after
/// all objects, so an interrupted one harms nothing. `backups/N` names the manifest of backup N.
package struct BackupStore: Sendable {
    /// The size at which an object is ended.
    static let objectBytes = 1 << 20

    let medium: BackupMedium
    var location: String { medium.location }
    /// This is called with the size of each object that has been read.
    package var onRead: @Sendable (Int) -> Void = { _ in }

    /// - Parameters:
    ///   - location: a path, or `s3://bucket/prefix` with the usual variables of AWS in `environment`.
    ///   - option: that which gave the location, for messages.
    package init(
        _ location: String, for option: String = "--to", bucketInHost: Bool = false, environment: [String: String] = [:]
    ) throws(NodeRunError) {
        medium = try BackupMedium(location, for: option, bucketInHost: bucketInHost, environment: environment)
    }

    // MARK: Finding backups

    /// Those that are in `backups/`, ascending.
    func numbers() async throws -> [Int] {
        var numbers: [Int] = []
        try await medium.list("backups") {
            numbers += $0.compactMap { ObjectName.number($0.trimmingPrefix("backups/")) }
        }
        return numbers.sorted()
    }

    /// The name of the newest manifest.
    func newest() async throws -> ObjectName? {
        let highest = try await numbers().last
        guard let latest = try await name(in: "latest") else {
            if highest != nil { throw medium.damage("latest", "is missing") }
            return nil
        }
        // In a bucket, a run that was held up may have written `latest` after later runs.
        guard let highest, highest > latest.backup ?? .max else { return latest }
        return try await name(in: "backups/\(highest)") ?? latest
    }

    /// The oldest first.
    package func manifests() async throws -> [BackupManifest] {
        var (all, numbers) = ([BackupManifest](), try await numbers())
        var next = try await newest()
        while let name = next {
            let manifest = try await manifest(name)
            guard manifest.number < all.last?.number ?? .max else { throw invalid(name) }
            all.append(manifest)
            next = manifest.increment?.previous
            numbers.removeAll { $0 >= manifest.number }
            while next == nil, let number = numbers.popLast() { next = try await self.name(in: "backups/\(number)") }
        }
        return all.reversed()
    }

    /// Damage to other backups does not matter.
    /// - Parameter number: nil for the newest.
    func manifest(numbered number: Int?) async throws -> BackupManifest {
        if let name = if let number { try await name(in: "backups/\(number)") } else { try await newest() } {
            return try await manifest(name)
        }
        let all = try await manifests()
        if let manifest = all.first(where: { $0.number == number }) { return manifest }
        guard let first = all.first, let last = all.last else {
            throw NodeRunError(.noInput, "\(location) has no finished backup")
        }
        throw NodeRunError(.noInput, "\(location) has only the backups \(first.number) to \(last.number)")
    }

    func manifest(_ name: ObjectName) async throws -> BackupManifest {
        struct Header: Decodable { var format: Int }
        let data = try await object(name)
        let manifest: BackupManifest?
        switch try? JSONDecoder().decode(Header.self, from: data).format {
        case nil: manifest = nil
        case 1: manifest = try? JSONDecoder().decode(LogIncrement.self, from: data).manifest
        case (BackupManifest.oldestFormat...BackupManifest.format)?:
            manifest = try? JSONDecoder().decode(BackupManifest.self, from: data)
        case let format?:
            throw NodeRunError(.configuration, "\(location) has backups in format \(format): use a newer roost")
        }
        guard let manifest, manifest.isValid else { throw invalid(name) }
        return manifest
    }

    func name(in key: String) async throws -> ObjectName? {
        guard let data = try await medium.read(key) else { return nil }
        // Releases 1.1 to 1.5 wrote another line before the name.
        let lines = String(decoding: data.prefix(256), as: UTF8.self).split(whereSeparator: \.isNewline)
        guard let name = lines.prefix(2).last.flatMap({ ObjectName(String($0)) }) else {
            throw medium.damage(key, "names no manifest")
        }
        return name
    }

    private func invalid(_ name: ObjectName) -> NodeRunError { medium.damage(name.key, "is not a valid manifest") }

    // MARK: Adding one

    /// Of two backups at once, the first to finish counts. A bucket has no lock, so there both may count in a tie.
    /// - Parameter previous: what `newest` gave before the backup began.
    func commit(_ manifest: BackupManifest, after previous: ObjectName?) async throws {
        try await requireNewest(previous)
        let name = try await add(manifest.json, in: manifest.number)
        // Before `latest` is read, so that a run which writes that meanwhile finds the claim when it comes to prune.
        try await medium.write(Data(), to: "claims/\(name)")
        let isDone = try await medium.exclusively {
            try await requireNewest(previous)
            // Its run may have been killed between its last two writes.
            if let previous, try await medium.read("backups/\(manifest.number - 1)") == nil {
                try await point("backups/\(manifest.number - 1)", to: previous)
            }
            for key in ["latest", "backups/\(manifest.number)"] { try await point(key, to: name) }
            return true
        }
        guard isDone else { throw overtaken }
    }

    private func requireNewest(_ name: ObjectName?) async throws {
        guard try await newest() == name else { throw overtaken }
    }

    var overtaken: NodeRunError {
        NodeRunError(.cannotCreate, "another backup to \(location) finished first, so this one does not count")
    }

    private func point(_ key: String, to name: ObjectName) async throws {
        try await medium.write(Data("\(name)\n".utf8), to: key)
    }

    // MARK: Objects

    func add(_ data: Data, in backup: Int) async throws -> ObjectName {
        let name = ObjectName(of: data, in: backup)
        try await medium.write(data, to: name.key)
        return name
    }

    func object(_ name: ObjectName) async throws -> Data {
        guard let data = try await medium.read(name.key) else { throw medium.damage(name.key, "is missing") }
        guard ObjectName(of: data, in: name.backup) == name else {
            throw medium.damage(name.key, "does not match its checksum")
        }
        onRead(data.count)
        return data
    }

    /// What `ObjectWriter` has put into one object.
    func list<Item: WireValue>(_ name: ObjectName, of: Item.Type = Item.self) async throws -> [Item] {
        var (bytes, items) = (ByteBuffer(bytes: try await object(name)), [Item]())
        while bytes.readableBytes > 0 {
            guard let item = try? Item(reading: &bytes) else { throw medium.damage(name.key, "cannot be decoded") }
            items.append(item)
        }
        return items
    }
}
