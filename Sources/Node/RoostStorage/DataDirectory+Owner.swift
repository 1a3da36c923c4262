import Foundation
package import RoostCore

/// Keeps a file in the data directory that names the node which owns the database. A node can thus notice that it was
/// given another node's directory.
extension DataDirectory {
    private static let ownerFile: String = "roost.owner"

    /// Returns the node that owns the database `store`, or nil if the file is missing or was written for another
    /// database.
    package static func owner(of store: StoreID, in directory: String) -> NodeID? {
        owner(in: directory).flatMap { $0.store == "\(store)" ? $0.node : nil }
    }

    /// Returns the node that last ran in the directory, and its database, or nil if the file is missing.
    package static func owner(in directory: String) -> (store: String, node: NodeID)? {
        guard let data = FileManager.default.contents(atPath: "\(directory)/\(ownerFile)") else { return nil }
        let text = String(decoding: data, as: UTF8.self)
        let words = text.dropLast().split(separator: " ", maxSplits: 1)
        guard words.count == 2, text.hasSuffix("\n") else { return nil }
        return (String(words[0]), NodeID(String(words[1])))
    }

    /// Records the database's owner. Errors are ignored, because without the file a mix-up merely goes undetected.
    package static func setOwner(_ node: NodeID, of store: StoreID, in directory: String) {
        guard owner(of: store, in: directory) != node else { return }
        try? Data("\(store) \(node)\n".utf8).write(to: URL(filePath: "\(directory)/\(ownerFile)"))
    }
}
