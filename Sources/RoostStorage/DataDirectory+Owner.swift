import Foundation
package import RoostCore

/// A file names the node that the database belongs to, so that directories which were swapped are noticed.
extension DataDirectory {
    private static let ownerFile: String = "roost.owner"

    /// Nil if the file is missing, or was written for another database.
    package static func owner(of store: StoreID, in directory: String) -> NodeID? {
        guard let data = FileManager.default.contents(atPath: "\(directory)/\(ownerFile)") else { return nil }
        let prefix = "\(store) "
        let text = String(decoding: data, as: UTF8.self)
        guard text.hasPrefix(prefix), text.hasSuffix("\n") else { return nil }
        return NodeID(String(text.dropFirst(prefix.count).dropLast()))
    }

    /// Errors are ignored, because a missing file only detects less.
    package static func setOwner(_ node: NodeID, of store: StoreID, in directory: String) {
        guard owner(of: store, in: directory) != node else { return }
        try? Data("\(store) \(node)\n".utf8).write(to: URL(filePath: "\(directory)/\(ownerFile)"))
    }
}
