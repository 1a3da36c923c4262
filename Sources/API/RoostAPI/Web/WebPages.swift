package import NIOHTTP1
package import RoostHTTPServer

/// The static pages of a port. They contain no data, so they need no authentication.
struct WebPages: Sendable {
    private let source: WebSource
    /// Maps path prefixes to folders of the repository or of a Debian package. The first match wins.
    private let folders: [(path: String, folder: String)]
    private let headers: HTTPHeaders
    /// The folder of the web chat's version, such as `v/0123456789ab/`. Browsers may cache its files forever. A node
    /// serves only its own version, so that a page that stays open during an upgrade never mixes two. Web/build has the
    /// design.
    private var versionPrefix: String?

    /// The web client and its SDK. The policy allows other hosts, because the client also uses other nodes.
    static func chat(_ source: WebSource) -> WebPages {
        var pages = WebPages(
            source,
            [
                ("/client.js", "Clients/JavaScript"), ("/client/", "Clients/JavaScript"),
                ("/marked.min.js", "/usr/share/javascript/marked"),
                ("/prism-", "/usr/share/nodejs/prismjs/components"),
                ("/openapi.json", "Web/reference"), ("/asyncapi.json", "Web/reference"), ("/", "Web/chat"),
            ],
            policy: "connect-src http: https: ws: wss:; img-src http: https: blob: data:; media-src http: https: blob:")
        if case .embedded(_, let version) = source { pages.versionPrefix = "v/\(version)/" }
        return pages
    }

    static func dashboard(_ source: WebSource) -> WebPages {
        WebPages(
            source, [("/openapi.json", "Web/reference/admin"), ("/", "Web/dashboard")], policy: "img-src 'self' data:")
    }

    private init(_ source: WebSource, _ folders: [(String, String)], policy: String) {
        self.source = source
        self.folders = folders
        headers = [
            // Always revalidate, so that a page never mixes files from two versions.
            "cache-control": "no-cache",
            "content-security-policy":
                "default-src 'self'; \(policy); object-src 'none'; base-uri 'none'; form-action 'none'; "
                + "frame-ancestors 'none'",
            "referrer-policy": "no-referrer",
            "vary": "accept-encoding",
            "x-content-type-options": "nosniff",
        ]
    }

    /// Nil if the request is not for a static file.
    func answer(_ call: HTTPCall) -> Response? {
        guard call.head.method == .GET || call.head.method == .HEAD, let file = file(at: call.path) else { return nil }
        var headers: HTTPHeaders = headers
        if withoutVersion(call.path) != nil {
            headers.replaceOrAdd(name: "cache-control", value: "public, max-age=31536000, immutable")
        }
        return file.reply(to: call.head, with: headers)
    }

    func file(at target: Substring) -> WebFile? {
        let path: Substring = withoutVersion(target) ?? target
        guard let place = folders.first(where: { path.hasPrefix($0.path) }) else { return nil }
        let name: String = "\(path)\(path.last == "/" ? "index.html" : "")"
        // The page and its scripts have a bundled form. Other files are the same with and without a version.
        let isVersioned: Bool = versionPrefix != nil && (path != target || path == "/")
        return (isVersioned ? source.file("versioned\(name)") : nil) ?? source.file(place.folder + name)
    }

    /// Nil unless the path is in the folder of this version.
    private func withoutVersion(_ path: Substring) -> Substring? {
        versionPrefix.flatMap { path.dropFirst().hasPrefix($0) ? path.dropFirst($0.count) : nil }
    }
}

extension WebFile {
    package func reply(to head: HTTPRequestHead, with headers: HTTPHeaders) -> Response {
        var reply = Response(status: .ok, headers: headers)
        reply.headers.add(name: "etag", value: tag)
        if head.hasCopy(tagged: tag) {
            reply.status = .notModified
            return reply
        }
        reply.headers.add(name: "content-type", value: type)
        reply.body = bytes
        if let gzipped, head.acceptsGzip {
            reply.headers.add(name: "content-encoding", value: "gzip")
            reply.body = gzipped
        }
        return reply
    }
}
