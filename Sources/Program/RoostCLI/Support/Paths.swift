internal import Foundation

/// Returns whether the path leads to a folder, or nil if nothing exists there.
func isFolder(_ path: String) -> Bool? {
    var isDirectory: ObjCBool = false
    return FileManager.default.fileExists(atPath: path, isDirectory: &isDirectory) ? isDirectory.boolValue : nil
}
