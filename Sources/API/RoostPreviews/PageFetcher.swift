internal import CZip
internal import Foundation
internal import NIOCore
internal import NIOHTTP1
internal import RoostAPI
internal import RoostConfig
internal import RoostModel
internal import RoostNode

/// Fetches pages and pictures from URLs that users and strangers choose. Every failure returns nil, whatever its cause.
struct PageFetcher: Sendable {
    /// The most bytes that are read of a page. The rest of a longer page is ignored.
    static let maxPageBytes: Int = 1 << 20
    static let maxPictureBytes: Int = 4 << 20
    static let maxRedirects: Int = 5

    let outbound: any OutboundHTTP
    let allowedHosts: AllowedHosts
    /// The time at which the download of a page stops. The part that has arrived by then is used.
    var pageDeadline: NIODeadline = .distantFuture

    /// Returns what a page says about itself, and the URL of its picture.
    func page(at link: WebLink) async -> (summary: PageSummary, picture: WebLink?)? {
        let types = ["text/html", "application/xhtml+xml"]
        let accepted = types + ["image/*;q=0.5"]
        guard let (found, response) = await get(link, accepting: accepted, maxBytes: Self.maxPageBytes, mayBeCut: true)
        else { return nil }
        // The link leads to a picture. Its body may have been cut off at the limit for pages, so the caller fetches it
        // again as a picture.
        if RasterImage(response.body) != nil { return (PageSummary(), found) }
        guard let type = response.headers.first(name: "content-type")?.lowercased(),
            types.contains(where: type.hasPrefix),
            let summary = PageSummary(Array(response.body.readableBytesView), contentType: type)
        else { return nil }
        let base = summary.base.flatMap(found.resolving) ?? found
        return (summary, summary.image.flatMap(base.resolving))
    }

    func picture(at link: WebLink) async -> (image: RasterImage, bytes: ByteBuffer)? {
        let types = ["image/jpeg", "image/png", "image/gif", "image/webp"]
        guard let (_, response) = await get(link, accepting: types, maxBytes: Self.maxPictureBytes, mayBeCut: false),
            let image = RasterImage(response.body)
        else { return nil }
        return (image, response.body)
    }

    /// Sends a GET request and follows redirects, each of which must pass the same checks as the first URL. The caller
    /// limits the total time.
    private func get(
        _ first: WebLink, accepting types: [String], maxBytes: Int, mayBeCut: Bool
    ) async -> (WebLink, OutboundResponse)? {
        let headers: HTTPHeaders = [
            "accept": types.joined(separator: ", "),
            // Many sites send their preview tags only to a client that calls itself a bot.
            "user-agent": "Mozilla/5.0 (compatible; Roost link preview bot)",
            // Idle connections to previewed sites would push frequently used connections out of the pool.
            "connection": "close",
        ]
        var link = first
        for _ in 0...Self.maxRedirects {
            var request = OutboundRequest(
                method: .GET, url: link.requestURL, headers: headers, maxResponseBytes: maxBytes,
                allowPrivate: allowedHosts.admits(link.requestURL), acceptsPartialBody: mayBeCut,
                cutsLongBody: mayBeCut)
            if mayBeCut, pageDeadline != .distantFuture {
                request.timeoutMilliseconds = max(1, Int((pageDeadline - .now()).nanoseconds / 1_000_000))
            }
            guard var response = try? await outbound.send(request) else { return nil }
            if response.status == 200 {
                guard let body = Self.unpacked(response, maxBytes: maxBytes, mayBeCut: mayBeCut) else { return nil }
                response.body = body
                return (link, response)
            }
            guard [301, 302, 303, 307, 308].contains(response.status),
                let next = response.headers.first(name: "location").flatMap(link.resolving)
            else { return nil }
            link = next
        }
        return nil
    }

    /// Returns the decompressed body, of at most `maxBytes`. Some sites compress their response although the client has
    /// asked them not to.
    private static func unpacked(_ response: OutboundResponse, maxBytes: Int, mayBeCut: Bool) -> ByteBuffer? {
        let codings = response.headers["content-encoding"].map { $0.lowercased() }
        guard let coding = codings.first(where: { $0 != "identity" }) else { return response.body }
        guard ["gzip", "x-gzip", "deflate"].contains(coding) else { return nil }
        var body = ByteBuffer()
        var isWhole: CInt = 0
        body.writeWithUnsafeMutableBytes(minimumWritableBytes: maxBytes) { room in
            response.body.withUnsafeReadableBytes {
                web_gunzip($0.baseAddress, $0.count, room.baseAddress, maxBytes, &isWhole)
            }
        }
        return isWhole != 0 || mayBeCut ? body : nil
    }
}

extension WebLink {
    /// Resolves a possibly relative URL that was found on the page at this link.
    func resolving(_ reference: String) -> WebLink? {
        let text = reference.replacingOccurrences(of: " ", with: "%20")
        if text.hasPrefix("//") { return WebLink(requestURL.prefix { $0 != "/" } + text) }
        if text.prefixMatch(of: /[A-Za-z][A-Za-z0-9+.-]*:/) != nil { return WebLink(text) }
        let path: String = Self.escaped(ArraySlice(text.utf8.prefix { $0 != UInt8(ascii: "#") }))
        return URL(string: path, relativeTo: URL(string: requestURL)).flatMap { WebLink($0.absoluteString) }
    }
}
