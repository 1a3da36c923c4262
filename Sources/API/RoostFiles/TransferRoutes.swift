internal import Logging
internal import NIOConcurrencyHelpers
internal import NIOCore
internal import NIOHTTP1
internal import RoostAPI
internal import RoostChat
internal import RoostHTTPClient
internal import RoostHTTPServer
internal import RoostModel
internal import RoostNode
internal import RoostProtocol
internal import RoostSystem

/// `/files`: the bytes, streamed in both directions. A signed address takes the place of a user's token.
struct TransferRoutes: FeaturePart {
    let services: Services
    let store: FileStore
    /// A transfer holds one part of its file at a time. Each direction has its own places, so that stalled uploads
    /// cannot keep anybody from downloading.
    let uploads = CallMemory(1_024 * FileDirectory.blockSize, maxShare: 16 * FileDirectory.blockSize)
    let downloads = CallMemory(1_024 * S3Bucket.readSize, maxShare: 16 * S3Bucket.readSize)
    let readAhead = CallMemory(64 * FileDownload.maxAhead, maxShare: 4 * FileDownload.maxAhead)

    init(services: Services) throws(NodeRunError) {
        self.services = services
        store = try FileStore(services)
    }

    func start(at node: Node) async {
        store.start()
        services.uploader.keepFiles(in: store)
        services.fileReader.readFiles(in: store)
        await node.keepFiles(in: store)
    }

    func stop() { store.stop() }

    func add(to table: RouteTable) {
        table.put("/files/:id", .anybody, .streaming) { request in
            try await store.explainingFailures { try await upload(admit(request, .upload), request.stream) }
        }
        table.get("/files/:id", .anybody, .streaming) { request in
            try await store.explainingFailures { try await download(admit(request, .download), request) }
        }
        table.get("/admin/data/files/:id", .admin, .revealing) {
            try await read($0.id("id"), from: $0.query("offset", in: 0...Int.max) ?? 0)
        }
        table.put("/admin/data/uploads/:id", .admin, .streaming) { request in
            try await store.explainingFailures { try await store.receive(request.id("id"), from: request.stream) }
        }
    }

    private func admit(_ request: Request, _ purpose: FileTicket.Purpose) async throws -> FileTicket {
        let ticket = try await FileTicket.verify(request, purpose, of: request.id("id"), at: node)
        try await services.limits.admitCall(of: ticket.user)
        request.credential.set(true)
        let (memory, part) = purpose == .upload ? (uploads, FileDirectory.blockSize) : (downloads, S3Bucket.readSize)
        request.held.set(try memory.take(part, for: ticket.user))
        return ticket
    }

    private func upload(_ ticket: FileTicket, _ body: HTTPBody) async throws -> Response {
        let account = try await node.withinHTTPTimeout { try await node.ask(AccountRead(ticket.user)) }
        guard account?.disabled == false else { throw Problem.forbidden("the account is disabled") }
        return try await store.receive(ticket.file, from: body)
    }

    private func download(_ ticket: FileTicket, _ request: Request) async throws -> Response {
        // Asked again, so that an address does not outlive the deletion of its message.
        let file = try await node.withinHTTPTimeout {
            let read = FileRead(ticket.file, for: ticket.user)
            if case .success(let file) = await node.read(read) { return file }
            // The file may be in an open group that the user has not joined, which a guest must not read.
            let isGuest = try await services.gate.account(ticket.user, onlyReading: true)?.isGuest != false
            return try await node.ask(read.with(Viewer(ticket.user, isGuest: isGuest).rights))
        }
        let (size, tag) = (Int(file.size), "\"\(file.file)\"")
        var response = Response(status: .ok, headers: Self.headers(of: file))
        response.headers.add(name: "etag", value: tag)
        if request.head.hasCopy(tagged: tag) { return Response(status: .notModified, headers: response.headers) }
        var range = 0..<size
        let headers = request.head.headers
        if headers["if-range"].allSatisfy({ $0 == tag }),
            let part = try Self.range(headers.first(name: "range"), of: size)
        {
            (range, response.status) = (part, .partialContent)
            response.headers.add(
                name: "content-range", value: "bytes \(part.lowerBound)-\(part.upperBound - 1)/\(size)")
        }
        // The first part is read now, while a failure can still be told by the status.
        if request.method != .HEAD { response.body = try await store.read(range, of: ticket.file, for: ticket.user) }
        let rest = FileDownload(ticket: ticket, store: store, memory: readAhead)
        response.rest = StreamedBody(range: range.dropFirst(response.body.readableBytes)) { try await rest.next($0) }
        return response
    }

    /// A part of a file, for a backup or an export.
    private func read(_ file: FileID, from offset: Int) async throws -> Response {
        guard let record = try await node.ask(FilesRead(among: [file])).first, record.stage == .stored else {
            throw Problem(.unknownFile)
        }
        guard offset < record.size else { throw Problem.invalid("offset must be below \(record.size)") }
        return try await store.explainingFailures {
            let range = (offset..<Int(record.size)).prefix(S3Bucket.readSize)
            var bytes = ByteBuffer()
            while bytes.readableBytes < range.count {
                let rest = range.dropFirst(bytes.readableBytes)
                bytes.writeImmutableBuffer(try await store.read(rest, of: file, for: FilePace.upkeep))
            }
            return .bytes(bytes)
        }
    }

    /// Files come from the same origin as the web client, so none of them may ever run as a page.
    static func headers(of file: Attachment) -> HTTPHeaders {
        let type = file.type.lowercased()
        // SVG is an image that can hold scripts.
        let isShown = ["image/", "audio/", "video/"].contains { type.hasPrefix($0) } && !type.contains("xml")
        // Nor as a script or style sheet of one, which `'self'` in its policy would allow.
        let isCode = type.contains("script") || type.hasPrefix("text/css")
        return [
            "content-type": isCode ? "application/octet-stream" : file.type,
            "content-disposition":
                "\(isShown ? "inline" : "attachment"); filename*=UTF-8''\(PercentEncoding.encode(file.name))",
            "x-content-type-options": "nosniff",
            "content-security-policy": "sandbox; default-src 'none'; media-src 'self'",
            "cross-origin-resource-policy": "cross-origin",
            "cache-control": "private, max-age=\(FileTicket.Purpose.download.seconds)",
            "accept-ranges": "bytes",
        ]
    }

    /// A single range (RFC 9110, section 14). Nil for anything else, which is answered with the whole file.
    static func range(_ header: String?, of size: Int) throws(Problem) -> Range<Int>? {
        guard let match = header?.wholeMatch(of: /bytes=([0-9]{0,18})-([0-9]{0,18})/) else { return nil }
        let wanted: Range<Int>
        switch (Int(match.1), Int(match.2)) {
        case (let first?, let last?) where first <= last: wanted = first..<last + 1
        case (let first?, nil): wanted = first..<Int.max
        case (nil, let count?): wanted = size - count..<size
        default: return nil
        }
        let range = wanted.clamped(to: 0..<size)
        guard range.isEmpty else { return range }
        throw Problem(.rangeNotSatisfiable, "invalid_range", "the file has \(size) bytes")
            .adding(["content-range": "bytes */\(size)"])
    }
}

extension FileStore {
    func explainingFailures<Value>(_ body: () async throws -> Value) async throws -> Value {
        do {
            return try await body()
        } catch Disk.Failure.full {
            state.withLockedValue { $0.counts.refusedAsFull += 1 }
            throw Problem(.insufficientStorage, "storage_full", "the server has no space left for files")
        } catch let error where error is Disk.Failure || error is S3Failure {
            logger.warning("the storage for files failed: \(error)")
            throw Problem.unavailable("the storage for files failed; try again")
        }
    }

    /// Takes the bytes of a file that was announced.
    func receive(_ file: FileID, from body: HTTPBody) async throws -> Response {
        let records = try await node.withinHTTPTimeout { try await node.ask(FilesRead(among: [file])) }
        guard let record = records.first, record.stage != .removed else { throw Problem(.unknownFile) }
        let detail = "the body must have exactly the \(record.size) bytes that were announced"
        let (tooLong, tooShort) = (Problem(.payloadTooLarge, "too_large", detail), Problem.invalid(detail))
        var left = Int(record.size)
        if let length = body.length, length != left { throw length > left ? tooLong : tooShort }
        var body = body
        try await upload(record) { count in
            left -= count
            // One byte more at the end shows whether a chunked body continues.
            let bytes = try await body.readPart(left == 0 ? count + 1 : count)
            guard bytes.readableBytes == count else { throw bytes.readableBytes > count ? tooLong : tooShort }
            return bytes
        }
        return .object { $0.field("file_id", record.id.description) }
    }
}
