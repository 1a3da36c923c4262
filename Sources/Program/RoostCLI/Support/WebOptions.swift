internal import ArgumentParser
internal import Foundation
internal import RoostAPI
internal import RoostOperations

/// Where the pages come from that nodes serve to browsers.
struct WebOptions: ParsableArguments {
    @Option(
        help: ArgumentHelp(
            "Serve the web pages from this copy of the repository, reloading them on every request. For development.",
            valueName: "directory"))
    var webDir: String?

    /// Absolute.
    func directory() throws -> String? {
        guard let webDir else { return nil }
        let path = URL(fileURLWithPath: webDir).standardizedFileURL.path
        guard FileManager.default.fileExists(atPath: path + "/Web") else {
            throw Failure("--web-dir: there is no directory \(path)/Web", .usage)
        }
        return path
    }

    func source() throws -> WebSource { try directory().map { .directory($0) } ?? .program }
}
