internal import NIOCore
internal import NIOHTTP1
internal import RoostAPI
internal import RoostCore
internal import RoostFiles
internal import RoostHTTPServer
internal import RoostModel
internal import RoostNode
internal import RoostProtocol
internal import RoostSystem

/// The route `/api/previews`, which makes the preview of a link for the message's sender, so that readers never contact
/// the linked site.
struct PreviewRoutes: FeaturePart {
    static let callsPerMinute: Int = 60
    /// The most time that a preview may take, even if the HTTP timeout is long.
    private static let maxMilliseconds: Int = 8_000
    /// The most characters in a title or a description. Longer ones are shortened.
    private static let maxCharacters: Int = 250

    let services: Services
    private let fetcher: PageFetcher
    private let rate: UserBuckets = UserBuckets(RateLimit(Self.callsPerMinute, perSeconds: 60))
    private let memory: CallMemory = CallMemory(
        32 * PageFetcher.maxPictureBytes, maxShare: 4 * PageFetcher.maxPictureBytes)

    init(services: Services) {
        self.services = services
        let allowedHosts = services.node.configuration.features.previews.allowedHosts
        fetcher = PageFetcher(outbound: services.outbound, allowedHosts: allowedHosts)
    }

    func add(to table: RouteTable) {
        // The link is in the body because it may be a secret, and proxies log URLs.
        table.post("/api/previews", .userOrGuest) { try await respond(to: $0, of: $0.caller().user) }
    }

    private func respond(to request: Request, of user: UserID) async throws -> Response {
        guard node.configuration.features.previews.isEnabled else {
            throw Problem(.notFound, "previews_off", "link previews are turned off on this server: send the plain link")
        }
        guard let link = WebLink(try request.json().required("url")) else {
            throw Problem.invalid("url must be \(WebLink.rule)")
        }
        if let wait = rate.take(user, now: .uptimeNanoseconds(node.now())) {
            throw Problem.rateLimited("a user may ask for \(Self.callsPerMinute) previews a minute", wait)
        }
        request.held.set(try memory.take(PageFetcher.maxPictureBytes, for: user))
        // All failures get the same error, so that nobody can use this route to explore a network.
        guard let preview = await preview(of: link, for: user) else {
            throw Problem(.unprocessableEntity, "no_preview", "this page gives no preview: send the plain link")
        }
        return .object { preview.writeFields(to: &$0) }
    }

    /// Builds the preview within a time limit. The page may take three quarters of that time, and the picture whatever
    /// is left.
    private func preview(of link: WebLink, for user: UserID) async -> LinkPreview? {
        let start = node.now()
        // The request may already have spent a part of its time waiting in a queue.
        let remaining = Int((max(start, CallDeadline.current ?? .max) - start) / 1_000_000)
        let time = min(Self.maxMilliseconds, node.configuration.timing.httpTimeoutMilliseconds * 8 / 10, remaining)
        var timed = fetcher
        timed.pageDeadline = .now() + .milliseconds(Int64(time * 3 / 4))
        guard let page = await within(milliseconds: time, { [timed] in await timed.page(at: link) }) else { return nil }
        var preview = LinkPreview(
            url: link.text, site: link.host, title: Self.shown(page.summary.title),
            description: Self.shown(page.summary.description), file: nil)
        if let picture = page.picture, services.uploader.isEnabled {
            let left = time - Int((node.now() - start) / 1_000_000)
            preview.file = await within(milliseconds: left) { await upload(picture, for: user) }?.file
        }
        return preview.title == nil && preview.description == nil && preview.file == nil ? nil : preview
    }

    private func upload(_ link: WebLink, for user: UserID) async -> Attachment? {
        guard let (image, bytes) = await fetcher.picture(at: link) else { return nil }
        return try? await services.uploader.upload(bytes, for: user) { file in
            file.name = "preview.\(image.format.rawValue)"
            file.type = "image/\(image.format.rawValue)"
            file.width = image.width
            file.height = image.height
        }
    }

    /// Cancels `body` and returns nil once the time is up.
    private func within<Value: Sendable>(
        milliseconds: Int, _ body: @escaping @Sendable () async -> Value?
    ) async -> Value? {
        await withTaskGroup(of: Value?.self) { group in
            group.addTask { await node.within(milliseconds: milliseconds) { await body() } }
            group.addTask {
                try? await Task.sleep(for: .milliseconds(milliseconds))
                return nil
            }
            defer { group.cancelAll() }
            return await group.next() ?? nil
        }
    }

    /// Turns a page's untrusted text into one short line, without control characters that could reverse the direction
    /// of the text beside it.
    static func shown(_ text: String?) -> String? {
        guard let line = text.flatMap(DisplayName.cleaned(_:)) else { return nil }
        return line.count > maxCharacters ? line.prefix(maxCharacters - 3) + "…" : line
    }
}
