internal import RoostHTTPServer
internal import RoostProtocol

extension ServerFeature {
    package static let qrCodes = ServerFeature(parts: [QRCodeRoutes.self])
}

/// Turns a text into a QR code, so that an app can show an invite link without an encoder of its own.
struct QRCodeRoutes: FeaturePart {
    /// The longest text, in bytes of UTF-8. Encoding it takes about 10 milliseconds.
    private static let maxTextBytes = 512
    /// Encoding takes longer for a longer text, so this many bytes count as one more request against the rate limit.
    private static let bytesPerRequest = 16

    let services: Services

    func add(to table: RouteTable) {
        // The text is in the body because an invite link is a secret, and proxies log URLs.
        table.post("/api/qr-code", .enrolling) { try encode($0) }
    }

    private func encode(_ request: Request) throws -> Response {
        let text: String = try request.json().required("text")
        let length = text.utf8.count
        guard length <= Self.maxTextBytes, let code = QRCode(text) else {
            throw Problem.invalid("text may have at most \(Self.maxTextBytes) bytes of UTF-8")
        }
        _ = try request.caller(calls: 1 + length / Self.bytesPerRequest)
        return .object { $0.field("rows", code.rows) }
    }
}
