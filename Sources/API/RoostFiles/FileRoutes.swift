internal import NIOHTTP1
internal import RoostAPI
internal import RoostChat
package import RoostHTTPServer
internal import RoostModel
internal import RoostNode
internal import RoostProtocol

/// `/api/files`: hands out the signed addresses at which `TransferRoutes` take and give the bytes.
struct FileRoutes: FeaturePart {
    let services: Services

    func add(to table: RouteTable) {
        table.post("/api/files", .userOrGuest) { try await announce($0, $0.caller().user) }
        table.get("/api/files/:id", .userOrGuest) { try await locate($0.id("id"), $0, $0.caller().user) }
    }

    private func announce(_ request: Request, _ user: UserID) async throws -> Response {
        let body = try request.json()
        let file = services.uploader.makeID(for: user)
        let name = try DisplayName.required(DisplayName.cleaned(fileName: body.required("name")))
        let attachment = try Attachment(
            file: file, name: name, type: body.required("type"), size: body.required("size"),
            width: body.optional("width"), height: body.optional("height"), preview: body.optional("preview"),
            duration: body.optional("duration"), waveform: body.optional("waveform"))
        try await services.uploader.announce(attachment, by: user)
        let url = try await FileTicket(purpose: .upload, file: file, user: user).url(for: request, at: node)
        return .object {
            $0.field("file_id", file.description)
            $0.field("name", name)
            $0.object("upload") {
                $0.field("method", "PUT")
                $0.field("url", url)
                $0.object("headers") { $0.field("content-type", attachment.type) }
            }
        }
    }

    private func locate(_ file: FileID, _ request: Request, _ user: UserID) async throws -> Response {
        guard let redirects = Bool(request.query("redirect") ?? "true") else {
            throw Problem.invalid("redirect must be true or false")
        }
        let attachment = try await node.ask(FileRead(file, for: user).with(request.caller().viewer.rights))
        let url = try await FileTicket(purpose: .download, file: file, user: user).url(for: request, at: node)
        var response = Response.object {
            attachment.writeFields(to: &$0)
            $0.field("url", url)
            $0.field("expires_in", FileTicket.Purpose.download.seconds)
        }
        if redirects {
            response.status = .found
            response.headers.add(name: "location", value: url)
        }
        return response
    }
}

extension Attachment {
    func check(maxSize: Int) throws(Problem) {
        // No comma, because a browser goes by the last type of a list.
        guard type.utf8.count <= Attachment.maxType, type.utf8.allSatisfy({ $0 < 0x7f }),
            type.wholeMatch(of: /[\w.+-]+\/[\w.+-]+( *; *[\w-]+=([\w.+-]+|"[\w ,.+-]*"))*/) != nil
        else { throw .invalid("type must be a media type such as image/png or application/octet-stream") }
        guard size > 0 else { throw .invalid("size must be at least 1") }
        guard size <= maxSize else {
            throw Problem(.payloadTooLarge, "too_large", "size: a file may have at most \(maxSize) bytes")
        }
        guard preview?.utf8.count ?? 0 <= Attachment.maxPreview else {
            throw .invalid("preview must have at most \(Attachment.maxPreview) bytes")
        }
        try checkPlayback()
    }

    package func checkPlayback() throws(Problem) {
        guard (0...Attachment.maxDuration).contains(duration ?? 0) else {
            throw .invalid("duration must be seconds from 0 to \(Int(Attachment.maxDuration))")
        }
        guard let waveform else { return }
        guard (1...Attachment.maxWaveform).contains(waveform.count), waveform.max() ?? 0 <= Attachment.maxLevel else {
            throw .invalid("waveform must have 1 to \(Attachment.maxWaveform) numbers from 0 to \(Attachment.maxLevel)")
        }
    }
}
