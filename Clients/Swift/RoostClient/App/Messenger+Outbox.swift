internal import Foundation
internal import NIOCore
internal import RoostModel
internal import RoostProtocol

/// The writes that wait for the device's store, and the tasks that wait for those writes.
struct Saver {
    var writes: [StoreWrite] = []
    /// The operations that are not stored yet, and so must not be sent yet.
    var unsaved: Set<MessageID> = []
    var nextExpiry: Double?
    var waiting: [(evenIfItFails: Bool, continuation: CheckedContinuation<Void, Never>)] = []
}

/// Handles the user's operations, such as messages, edits and reactions. Each is shown, stored and sent, in this order.
extension Messenger {
    /// The most operations that may wait in the outbox. Further ones fail with `overloaded`.
    private static let maxPending = 1_024
    /// The most bytes of files that may wait in the outbox. Further ones fail with `overloaded`.
    private static let maxFileBytes = 256 << 20

    /// Checks an operation and queues it.
    /// - Parameter target: the id of the message that the operation changes or replies to, if that message has no seq
    ///   yet.
    func perform(_ given: OperationRecord, files: [OutgoingFile] = [], target: MessageID? = nil) throws(RoostError) {
        var operation = given
        guard account.user != nil else { throw RoostError(.unauthorized, "nobody is signed in") }
        let bytes = (state.pending.flatMap(\.uploads) + files).reduce(0) { $0 + $1.data.count }
        // Deleting unsent messages is how the user makes room, so those deletions have a higher limit.
        let limit = operation.op == "delete" && target != nil ? 2 * Self.maxPending : Self.maxPending
        guard state.pending.count < limit, bytes <= Self.maxFileBytes else {
            throw RoostError(
                .overloaded, "too much waits to be sent: wait for a connection, or discard some", retryable: true)
        }
        guard files.count + (operation.attachments?.count ?? 0) <= Attachment.maxPerMessage,
            files.allSatisfy({ $0.duration?.isFinite != false })
        else { throw RoostError(.invalidField, "a message may have 10 files, and a duration must be a number") }
        // A change whose message has no seq yet is checked with an arbitrary seq.
        var checked = operation
        if !operation.isSend { checked.seq = operation.seq ?? 1 }
        _ = try Self.frame(of: checked)
        if operation.isSend { operation.readSeq = state.conversations[operation.conversation]?.lastSeq ?? 0 }
        let place = (state.pending.last?.place ?? 0) + 1
        change {
            $0.keep(
                PendingRecord(
                    operation: operation, place: place, madeAt: $0.now, uploads: files, target: target,
                    isUnsent: operation.isSend ? true : nil))
        }
    }

    /// Runs after every change of the state, before that change is stored. It resolves the operations that wait for an
    /// unsent message, and releases unsent messages for sending while there is a connection.
    func dispatch() {
        state.settle()
        if status == .online { link.released.formUnion(state.release()) }
        if let id = link.uploading, state.pendingRecord(id) == nil {
            link.uploading = nil
            jobs.removeValue(forKey: .upload)?.task.cancel()
        }
        let wanted = state.targetsToWithdraw.filter(link.submitted.contains)
        guard let session = link.session, !wanted.isEmpty else { return }
        start(.withdraw, replacing: true) { _ in
            for id in wanted { await session.withdraw(id) }
        }
    }

    /// Encodes an operation as a frame. The bytes are the same each time, because nodes compare the content of a
    /// repeated message with its first version.
    private static func frame(of operation: OperationRecord) throws(RoostError) -> ByteBuffer {
        var operation = operation
        // A content of JSON `null` comes back from the store as nil.
        if operation.isSend, operation.content == nil { operation.content = .null }
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
        guard let data = try? encoder.encode(operation) else {
            throw RoostError(.invalidJSON, "JSON has no NaN and no infinity")
        }
        let removesPreview = operation.setsPreview == true && operation.preview == nil
        let text = ByteBuffer(bytes: removesPreview ? data.dropLast() + Data(#","preview":null}"#.utf8) : data)
        do { _ = try ClientFrame(parsing: text, contentLimit: 2 << 20) } catch {
            throw RoostError(.init(rawValue: error.code.rawValue), error.detail)
        }
        return text
    }

    // MARK: Storing

    func save(_ writes: [StoreWrite]) {
        guard !writes.isEmpty else { return }
        for case .pending(let record) in writes { saver.unsaved.insert(record.operation.id) }
        saver.writes += writes
        start(.save) { await $0.writeAll() }
    }

    /// Waits until all writes are stored. Unless `evenIfItFails` is set, it also returns when the store fails.
    func saved(evenIfItFails: Bool = false) async {
        await withCheckedContinuation { continuation in
            // The task may be suspended on its way here, and the store may finish meanwhile.
            guard jobs[.save] != nil, evenIfItFails || storageError == nil else { return continuation.resume() }
            saver.waiting.append((evenIfItFails, continuation))
        }
    }

    private func writeAll() async {
        while !saver.writes.isEmpty {
            let writes = saver.writes
            saver.writes = []
            do {
                planExpiry(try await store.write(writes, now: time))
                storageError = nil
                saver.unsaved = []
                for case .pending(let record) in saver.writes { saver.unsaved.insert(record.operation.id) }
                sendStored()
            } catch {
                saver.writes = writes + saver.writes
                storageError = RoostError(.storage, "the store can't be written: \(error)", retryable: true)
                for each in saver.waiting where !each.evenIfItFails { each.continuation.resume() }
                saver.waiting.removeAll { !$0.evenIfItFails }
                try? await Task.sleep(for: .seconds(1))
            }
        }
        while let each = saver.waiting.popLast() { each.continuation.resume() }
    }

    // MARK: Sending

    /// The operation that may be handed to the session next.
    var nextToSubmit: OperationRecord? {
        let first = state.writable.first { !link.submitted.contains($0.operation.id) }
        return first.flatMap { $0.isUnsent == true || saver.unsaved.contains($0.operation.id) ? nil : $0.operation }
    }

    private var nextToUpload: PendingRecord? {
        let first = state.pending.first { $0.refusal == nil && !$0.uploads.isEmpty }
        return first.flatMap { saver.unsaved.contains($0.operation.id) ? nil : $0 }
    }

    func sendStored() {
        guard let session = link.session else { return }
        if nextToUpload != nil { start(.upload) { try await $0.uploadAll() } }
        guard nextToSubmit != nil else { return }
        start(.send) { messenger in
            while !Task.isCancelled, let operation = messenger.nextToSubmit {
                messenger.link.submitted.insert(operation.id)
                let isUnsent = messenger.link.released.remove(operation.id) != nil
                let madeAt = messenger.state.pendingRecord(operation.id)?.madeAt
                let chosenAt = madeAt.flatMap { Int64(exactly: ($0 * 1e6).rounded()) }
                let restores = messenger.restores
                do throws(RoostError) {
                    _ = await session.submitRaw(
                        try Self.frame(of: operation), isUnsent: isUnsent, chosenAt: chosenAt, restores: restores)
                } catch {
                    messenger.change { $0.refused(operation.id, error) }
                    messenger.link.submitted.remove(operation.id)
                }
            }
        }
    }

    /// Uploads the waiting files, one at a time. Messages without files do not wait for the uploads.
    private func uploadAll() async throws {
        var backoff = Backoff(min: 1_000, max: 30_000)
        var random: any RandomNumberGenerator & Sendable = SystemRandomNumberGenerator()
        while !Task.isCancelled, let record = nextToUpload, let file = record.uploads.first {
            let id = record.operation.id
            link.uploading = id
            do {
                let attachment = try await upload(file, of: record.operation)
                // The user may have discarded the message during the upload.
                guard var rest = state.pending.first(where: { $0.operation.id == id }) else { continue }
                rest.uploads = Array(rest.uploads.dropFirst())
                rest.operation.attachments = (rest.operation.attachments ?? []) + [attachment]
                change { $0.keep(rest) }
                backoff.succeeded()
            } catch {
                try Task.checkCancellation()
                guard error.retryable || error.code == .unauthorized || error.status ?? 0 >= 500 else {
                    change { $0.refused(id, error) }
                    continue
                }
                try await Task.sleep(
                    for: .milliseconds(backoff.next(atLeast: error.retryAfterMilliseconds, using: &random)))
            }
        }
    }

    private func upload(_ file: OutgoingFile, of operation: OperationRecord) async throws(RoostError) -> Attachment {
        let (counts, sink) = AsyncStream.makeStream(of: Int.self, bufferingPolicy: .bufferingNewest(1))
        start(.progress, replacing: true) { messenger in
            for await count in counts where !Task.isCancelled { messenger.change { $0.uploaded(count, of: operation) } }
        }
        defer {
            jobs.removeValue(forKey: .progress)?.task.cancel()
            change { $0.uploaded(0, of: operation) }
        }
        return try await call { client, token throws(RoostError) in
            try await client.upload(
                Array(file.data), name: file.name, type: file.type, width: file.width, height: file.height,
                preview: file.preview, duration: file.duration, waveform: file.waveform, token: token
            ) { sink.yield($0) }
        }
    }
}
