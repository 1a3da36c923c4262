internal import CZip
internal import Foundation
internal import NIOCore
internal import NIOHTTP1
internal import RoostModel
internal import RoostNode
internal import RoostServer

/// Fetches pages and pictures from addresses that users and strangers choose. Every failure is nil, whatever its cause.
struct PageFetcher: Sendable {
    /// The most bytes that are read of a page. The rest of a longer page is ignored.
    static let maxPageBytes: Int = 1 << 20
    static let maxPictureBytes: Int = 4 << 20
    static let maxRedirects: Int = 5

    let outbound: any OutboundHTTP
    let allowedHosts: AllowedHosts
    /// What has arrived of a page by this time is used.
    var pageDeadline: NIODeadline = .distantFuture

    /// Returns what a page says about itself, and the address of its picture.
    func page(at link: WebLink) async -> (summary: PageSummary, picture: WebLink?)? {
        let types: [String] = ["text/html", "application/xhtml+xml"]
        let accepted: [String] = types + ["image/*;q=0.5"]
        guard let (found, response) = await get(link, accepting: accepted, maxBytes: Self.maxPageBytes, mayBeCut: true)
        else { return nil }
        // It may have been cut off, so it is fetched again as a picture.
        if RasterImage(response.body) != nil { return (PageSummary(), found) }
        guard let type = response.headers.first(name: "content-type")?.lowercased(),
            types.contains(where: type.hasPrefix),
            let summary = PageSummary(Array(response.body.readableBytesView), contentType: type)
        else { return nil }
        let base: WebLink = summary.base.flatMap(found.resolving) ?? found
        return (summary, summary.image.flatMap(base.resolving))
    }

    func picture(at link: WebLink) async -> (image: RasterImage, bytes: ByteBuffer)? {
        let types: [String] = ["image/jpeg", "image/png", "image/gif", "image/webp"]
        guard let (_, response) = await get(link, accepting: types, maxBytes: Self.maxPictureBytes, mayBeCut: false),
            let image = RasterImage(response.body)
        else { return nil }
        return (image, response.body)
    }

    /// Follows redirects, each of which passes the same checks as the first address. The caller bounds the time.
    private func get(
        _ first: WebLink, accepting types: [String], maxBytes: Int, mayBeCut: Bool
    ) async -> (WebLink, OutboundResponse)? {
        let headers: HTTPHeaders = [
            "accept": types.joined(separator: ", "),
            // Many sites send their tags only to a client that calls itself a bot.
            "user-agent": "Mozilla/5.0 (compatible; Roost link preview bot)",
            // Kept connections to such sites would displace those that are used again and again.
            "connection": "close",
        ]
        var link: WebLink = first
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

    /// Some sites compress although the client has asked them not to. No more than `maxBytes` is unpacked.
    private static func unpacked(_ response: OutboundResponse, maxBytes: Int, mayBeCut: Bool) -> ByteBuffer? {
        let codings: [String] = response.headers["content-encoding"].map { $0.lowercased() }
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
    /// Returns the link to which a reference on this page leads.
    func resolving(_ reference: String) -> WebLink? {
        let text: String = reference.replacingOccurrences(of: " ", with: "%20")
        if text.hasPrefix("//") { return WebLink(requestURL.prefix { $0 != "/" } + text) }
        if text.prefixMatch(of: /[A-Za-z][A-Za-z0-9+.-]*:/) != nil { return WebLink(text) }
        let path: String = Self.escaped(ArraySlice(text.utf8.prefix { $0 != UInt8(ascii: "#") }))
        return URL(string: path, relativeTo: URL(string: requestURL)).flatMap { WebLink($0.absoluteString) }
    }
}
