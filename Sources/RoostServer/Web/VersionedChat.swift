internal import Crypto
internal import Foundation
internal import NIOConcurrencyHelpers

/// Serves the web chat's files at URLs that contain their version, so that browsers can cache them forever. The design
/// is in docs/internals/decisions/0066-the-chat-opens-from-the-device.md.
package final class VersionedChat: Sendable {
    private static let folder: String = "Web/chat/"
    /// The scripts that are bundled with the modules that they import: the sign-in, the chat, and what the built-in
    /// page adds to the chat.
    private static let entries: [String] = ["app.js", "messenger.js", "page.js"]
    /// The modules that are not bundled. They export mutable variables, are imported by a module that does, or must run
    /// when another script has failed to load.
    private static let apart: Set<String> = ["client.js", "language.js", "recover.js", "roost.js", "storage.js"]
    /// The web worker's script. It is bundled by itself, because a worker shares no module with the page.
    private static let worker: String = "markdown/worker.js"

    /// The URL prefix of this version, such as `v/0123456789ab/`.
    let prefix: String
    private let sources: [String: Data]
    private let prepared = NIOLockedValueBox<(bundle: ScriptBundle?, files: [String: WebFile])>((nil, [:]))

    /// - Parameter sources: the files' contents, keyed by their paths from the repository's root.
    init(_ sources: [String: Data]) {
        // The hash includes the release, because another release may bundle the same sources differently.
        var hash = SHA256()
        hash.update(data: Data(Release.version.utf8))
        for (path, bytes) in sources.sorted(by: { $0.key < $1.key }) {
            hash.update(data: Data(path.utf8))
            hash.update(data: bytes)
        }
        prefix = "v/" + hash.finalize().prefix(6).map { String(Int($0) + 256, radix: 16).dropFirst() }.joined() + "/"
        self.sources = sources
    }

    /// Returns the versioned form of the page or of a script. Returns nil for a file that is the same with and without
    /// a version.
    func file(_ path: String) -> WebFile? {
        let name = String(path.trimmingPrefix(Self.folder))
        guard path.hasPrefix(Self.folder), sources[path] != nil, name == "index.html" || name.hasSuffix(".js") else {
            return nil
        }
        return prepared.withLockedValue { kept in
            if kept.files[name] == nil, let text = text(of: name, &kept.bundle) {
                kept.files[name] = Data(text.utf8).withUnsafeBytes { WebFile(path: path, bytes: $0) }
            }
            return kept.files[name]
        }
    }

    private func text(of name: String, _ bundle: inout ScriptBundle?) -> String? {
        let read: @Sendable (String) -> String? = { [sources] in
            sources[Self.folder + $0].map { String(decoding: $0, as: UTF8.self) }
        }
        switch name {
        case "index.html": return read(name).map(withVersions)
        case Self.worker: return ScriptBundle.text(of: name, apart: ["marked.min.js"], read: read)
        default:
            bundle = bundle ?? ScriptBundle(Self.entries, apart: Self.apart, isShared: true, read: read)
            return bundle?.text(of: name)
        }
    }

    /// Adds the version's prefix to the URLs in the page. The manifest keeps its URL, because that URL identifies an
    /// installed app.
    private func withVersions(_ page: String) -> String {
        [" src=\"", " href=\""].reduce(page) { $0.replacingOccurrences(of: $1, with: $1 + prefix) }
            .replacingOccurrences(of: prefix + "manifest", with: "manifest")
    }
}
