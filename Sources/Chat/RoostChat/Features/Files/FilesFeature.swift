internal import RoostModel

/// Registers the commands, reads and tables of uploaded files.
enum FilesFeature: Feature {
    static let commands: [any StoredCommand.Type] = [FileCommand.self]
    static let reads: [any DeclaredRead.Type] = [
        FileRead.self, FilesRead.self, FileUsesRead.self, FileCopyRead.self, FileBlockRead.self, AnnouncementRead.self,
    ]
    static let rows: [any TableRow.Type] = [FileRecord.self, AttachmentRow.self]
    static let extensions: [any MessageExtension.Type] = [AttachmentsExtension.self]
    static var reconciliation: ReconciliationStep? { FileRecord.reconciliation }

    /// Removes a deleted account's uploads that were never sent. Its other files are removed with their messages.
    static func erase(_ user: UserID, from state: inout PartitionState, into output: inout ApplyOutput) {
        for record in state.files.rows where record.owner == user && record.uses.isEmpty {
            _ = FileCommand(record.id, .release([])).apply(to: &state, stamp: state.lastStamp, into: &output)
        }
    }
}
