package import NIOHTTP1

/// The static pages of a port. They contain no data, so they need no authentication.
struct WebPages: Sendable {
    private let source: WebSource
    /// Maps path prefixes to folders of the repository or of a Debian package. The first match wins.
    private let folders: [(path: String, folder: String)]
    private let headers: HTTPHeaders
    private var versioned: VersionedChat?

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
        if case .embedded(_, let chat, _) = source { pages.versioned = chat }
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
        let name: String = "\(place.folder)\(path)\(path.last == "/" ? "index.html" : "")"
        return (path != target || path == "/" ? versioned?.file(name) : nil) ?? source.file(name)
    }

    /// Nil unless the path is in the folder of this version.
    private func withoutVersion(_ path: Substring) -> Substring? {
        versioned.flatMap { path.dropFirst().hasPrefix($0.prefix) ? path.dropFirst($0.prefix.count) : nil }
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
