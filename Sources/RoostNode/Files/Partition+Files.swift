internal import RoostChat
internal import RoostCore
import RoostModel
import RoostStorage

extension Partition {
    func files(_ read: FilesRead) -> [FileRecord] {
        read.among.isEmpty
            ? state.files.page(after: read.after, limit: FilesRead.limit)
            : read.among.prefix(FilesRead.limit).compactMap { state.files[$0] }
    }

    /// For whoever may read a message that names the file, and for its uploader until it is sent.
    func file(_ read: FileRead, _ finish: @escaping Finish) {
        guard let record = state.files[read.file], record.stage == .stored else {
            return finish(self, .failure(.unknownFile))
        }
        let inquiry = UseInquiry(record, for: read.reader, partitions: context.configuration.partitions)
        node.onCore { $0.features.files }.onCore {
            $0.complete(inquiry) { [self] inquiry in
                let found = inquiry.found
                let isUnsent = record.uses.isEmpty || found.contains { $0.standing == .unsent }
                let isAllowed = found.contains { $0.standing == .readable } || read.reader == record.owner && isUnsent
                let refusal: Rejection = found.count < record.uses.count ? .unavailable : .unknownFile
                onCore { isAllowed ? $0.describe(record, read, finish) : finish($0, .failure(refusal)) }
            }
        }
    }

    private func describe(_ record: FileRecord, _ read: FileRead, _ finish: @escaping Finish) {
        let partition = id
        fromStore(
            for: read.reader, of: [],
            { (store: any NodeStore) throws(StoreError) -> [RaftEntry] in
                try store.entries(partition: partition, from: record.index, through: record.index, maxBytes: .max)
            }, failed: { finish($0, .failure(.unavailable)) }
        ) { partition, entries in
            guard let command = entries.first?.stamped?.command.as(FileCommand.self),
                case .announce(let attachment, _, _) = command.step
            else { return finish(partition, .failure(.unavailable)) }
            // Without a name it was removed just now.
            finish(partition, attachment.name.isEmpty ? .failure(.unknownFile) : read.answer(attachment))
        }
    }

    func fileUses(_ read: FileUsesRead, _ finish: @escaping Finish) {
        // A file is removed because of what the log says, never because of a clock.
        let (partition, time) = (id, read.reader == nil ? 0 : clusterTime)
        let wanted = read.uses.prefix(FileRecord.maxUses).map { use in
            (
                use: use,
                isStranger: read.reader.map { $0 != use.sender && state.readableRanges($0, use.conversation).isEmpty }
                    ?? false,
                changesEnd: read.reader.map { state.changesEnd(for: $0, in: use.conversation) } ?? .max
            )
        }
        fromStore(
            for: read.reader, of: read.uses.map(\.conversation),
            { (store: any NodeStore) throws(StoreError) -> [(seq: UInt64?, FileUsesRead.Standing)] in
                var found: [(seq: UInt64?, FileUsesRead.Standing)] = []
                for (use, isStranger, changesEnd) in wanted {
                    guard !isStranger, let seq = try store.seq(of: use, partition: partition) else {
                        found.append((nil, isStranger ? .hidden : .unsent))
                        continue
                    }
                    let page = try store.page(
                        MessageQuery(
                            partition: partition, conversation: use.conversation, wanted: .messages(for: nil), at: time,
                            after: seq - 1, before: seq + 1, limit: 1, maxBytes: .max, changesEnd: changesEnd))
                    let isNamed = page.messages.first?.message.attachments.contains { $0.file == read.file }
                    found.append((seq, isNamed == nil || page.isBehind ? .hidden : isNamed == true ? .readable : .gone))
                }
                return found
            }, failed: { finish($0, .failure(.unavailable)) }
        ) { partition, found in
            // The tables of a retired replica may be empty, which says nothing about the messages.
            guard !partition.isRetired, !partition.isAbandoned else { return finish(partition, .failure(.unavailable)) }
            var standings: [FileUsesRead.Standing] = []
            for (use, (seq, standing)) in zip(read.uses, found) {
                if let seq, seq <= partition.state.retention(of: use.conversation).floor {
                    standings.append(.gone)
                } else if let seq, let reader = read.reader, !partition.state.canRead(reader, use.conversation, seq) {
                    standings.append(.hidden)
                } else {
                    standings.append(standing)
                }
            }
            finish(partition, read.answer(standings))
        }
    }
}
