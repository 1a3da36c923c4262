internal import Logging
internal import NIOConcurrencyHelpers
internal import NIOCore
internal import RoostAPI
internal import RoostHTTPServer

/// Supplies the parts of one download that follow its first part. If the file is in an S3 bucket, it reads ahead while
/// there is memory for that, because each request to the bucket may wait 200 ms for its first byte.
struct FileDownload: Sendable {
    /// The most bytes that one request to the bucket reads.
    static let maxAhead = 2 << 20

    let ticket: FileTicket
    let store: FileStore
    /// The memory budget that all downloads share for the bytes that they have read ahead.
    let memory: CallMemory
    private let ahead = NIOLockedValueBox<(bytes: ByteBuffer, share: CallMemory.Share?)>((ByteBuffer(), nil))

    /// Returns the next part, which is the first bytes of `range`. The range must begin where the previous part ended.
    func next(_ range: Range<Int>) async throws -> ByteBuffer {
        if ahead.withLockedValue({ $0.bytes.readableBytes == 0 }) {
            do { try await refill(range) } catch {
                let reason = (error as? Problem)?.detail ?? "\(error)"
                store.logger.warning("file \(ticket.file): a download broke off at byte \(range.lowerBound): \(reason)")
                throw error
            }
        }
        return ahead.withLockedValue { ahead in
            let part = ahead.bytes.readSlice(length: min(ahead.bytes.readableBytes, S3Bucket.readSize))
            return part ?? ByteBuffer()
        }
    }

    private func refill(_ range: Range<Int>) async throws {
        ahead.withLockedValue { $0 = (ByteBuffer(), nil) }
        // This reads what the user may download in half a second. The request then takes no longer than the user's rate
        // limit would make them wait anyway.
        let wanted = min(range.count, Self.maxAhead, store.pace.bytesPerSecondUser / 2)
        let readsAhead = store.bucket != nil && wanted > S3Bucket.readSize
        let share: CallMemory.Share? = readsAhead ? try? memory.take(wanted, for: ticket.user) : nil
        let bytes = try await store.read(
            range, of: ticket.file, for: ticket.user, atMost: share == nil ? S3Bucket.readSize : wanted)
        ahead.withLockedValue { $0 = (bytes, share) }
    }
}
