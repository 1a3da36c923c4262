internal import Foundation
internal import NIOCore
internal import NIOHTTP1
internal import RoostModel
internal import RoostNode

/// Fetches pages and pictures from addresses that users and strangers choose. Every failure is nil, whatever its cause.
struct PageFetcher: Sendable {
    /// The most bytes that are read of a page. The rest of a longer page is ignored.
    static let maxPageBytes: Int = 1 << 20
    static let maxPictureBytes: Int = 4 << 20
    static let maxRedirects: Int = 5

    let outbound: any OutboundHTTP
    let allowedHosts: AllowedHosts

    /// Returns what a page says about itself, and the address of its picture.
    func page(at link: WebLink) async -> (summary: PageSummary, picture: WebLink?)? {
        let types: [String] = ["text/html", "application/xhtml+xml"]
        guard let (found, response) = await get(link, accepting: types, maxBytes: Self.maxPageBytes, mayBeCut: true),
            let type = response.headers.first(name: "content-type")?.lowercased(),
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
            let request: OutboundRequest = OutboundRequest(
                method: .GET, url: link.requestURL, headers: headers, maxResponseBytes: maxBytes,
                allowPrivate: allowedHosts.admits(link.requestURL), acceptsPartialBody: mayBeCut,
                cutsLongBody: mayBeCut)
            guard let response = try? await outbound.send(request) else { return nil }
            if response.status == 200 {
                // The client has asked for no compression and unpacks nothing, so a body never grows beyond its bound.
                return response.headers["content-encoding"].allSatisfy { $0 == "identity" } ? (link, response) : nil
            }
            guard [301, 302, 303, 307, 308].contains(response.status),
                let next = response.headers.first(name: "location").flatMap(link.resolving)
            else { return nil }
            link = next
        }
        return nil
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
