internal import RoostSystem

/// Implements `roost backup --keep`. It removes older backups, and then the objects (data files) that no remaining
/// backup needs.
///
/// It needs no lock against other runs of `roost backup`. A run that began before the newest backup was finished will
/// not be accepted as a backup. A run that began afterwards shares only objects that the newest backup needs, and
/// writes its own under a higher backup number, where nothing is removed.
package struct Pruning {
    private let store: BackupStore
    private let newest: BackupManifest
    /// The objects that must be kept. Only the hashes of their keys are stored, to save memory. A collision merely
    /// keeps an object longer.
    private var needed: Set<Int> = []
    private var keepsFormat1 = false

    /// Keeps the newest `count` backups and the newest one of each unrelated cluster, and removes the others. Returns the
    /// numbers of the removed backups.
    /// - Parameter newest: the backup that this run has finished. It is one of those that are kept.
    package static func keep(_ count: Int, through newest: BackupManifest, in store: BackupStore) async throws -> [Int]
    {
        var pruning = Pruning(store: store, newest: newest)
        do { return try await pruning.run(keeping: count) } catch let error as NodeRunError {
            var error = error
            error.message = "backup \(newest.number) counts, but older ones could not be removed: \(error.message)"
            throw error
        }
    }

    private mutating func run(keeping count: Int) async throws -> [Int] {
        // Each run writes a claim to its backup's number. If two runs have claimed this number, the other backup may
        // need any object, so nothing is removed until the next run.
        var claims = 0
        try await store.medium.list("claims/\(newest.number)") { claims += $0.count { !$0.hasSuffix(".tmp") } }
        guard claims <= 1 else { return [] }

        let numbers = try await store.numbers().filter { $0 <= newest.number }
        // Keep the newest backup's objects even if a later run has removed that backup meanwhile, because the later
        // backup shares them.
        try await mark(newest)
        guard try await hasAllThatIsNeeded() else {
            if try await store.numbers().last != newest.number { return [] }
            throw store.medium.damage("snapshots", "lacks files that it shares with them; take a backup with --full")
        }
        var old: [Int] = []
        var keptClusters: Set<String> = []
        for (age, number) in numbers.reversed().enumerated() {
            let isRecent = age < max(1, count)
            guard let (name, manifest) = try await backup(number, mayBeDamaged: !isRecent) else {
                if !isRecent { old.append(number) }
                continue
            }
            let isLastOfOther = !manifest.isOfSameHistory(as: newest) && !keptClusters.contains(manifest.cluster.id)
            // Backups of format 1 build on each other, so they are removed only all together, and the newest first.
            guard isRecent || isLastOfOther || keepsFormat1 else {
                old.append(number)
                continue
            }
            keptClusters.insert(manifest.cluster.id)
            mark([name])
            if number < newest.number { try await mark(manifest) }
        }
        for number in old { try await store.medium.remove(["backups/\(number)"]) }
        for folder in ["snapshots", "claims"] + (keepsFormat1 ? [] : ["objects"]) {
            try await store.medium.list(folder) { [self] in try await store.medium.remove($0.filter(isGarbage)) }
        }
        return old.reversed()
    }

    /// Returns a backup's manifest with its name, or nil if the backup is gone.
    /// - Parameter mayBeDamaged: whether a damaged manifest, from which nothing can be restored, counts as gone.
    private func backup(_ number: Int, mayBeDamaged: Bool) async throws -> (ObjectName, BackupManifest)? {
        do {
            guard let name = try await store.name(in: "backups/\(number)") else { return nil }
            return (name, try await store.manifest(name))
        } catch let error as NodeRunError where mayBeDamaged && error.exitCode == NodeRunError.Code.damaged.rawValue {
            return nil
        }
    }

    /// Returns whether all objects that are marked as needed exist. The newest backup has not read the objects that it
    /// shares, so an older backup may be the last one that is complete.
    private func hasAllThatIsNeeded() async throws -> Bool {
        var missing = needed
        try await store.medium.list("snapshots") { missing.subtract($0.lazy.map(\.hashValue)) }
        return missing.isEmpty
    }

    private mutating func mark(_ manifest: BackupManifest) async throws {
        if manifest.increment != nil { keepsFormat1 = true }
        for part in manifest.parts {
            mark(part.snapshot + part.accounts + part.blobs)
            for list in part.blobs { mark(try await store.list(list, of: SavedBlob.self).flatMap { $0.objects ?? [] }) }
        }
    }

    private mutating func mark(_ names: [ObjectName]) { needed.formUnion(names.lazy.map(\.key.hashValue)) }

    /// Returns whether the file with this key can be removed. That is true only for unneeded files that a backup has
    /// written, including the temporary files that a killed run leaves.
    private func isGarbage(_ key: String) -> Bool {
        let path = key.split(separator: "/")
        guard path.count == 3, !needed.contains(key.hashValue), path[2].count == 64 || key.hasSuffix(".tmp"),
            let digest = ObjectName(String(path[2].prefix(64)))?.digest
        else { return false }
        if path[0] == "objects" { return path[1] == digest.prefix(2) }
        return ObjectName.number(path[1]).map { $0 <= newest.number } ?? false
    }
}
