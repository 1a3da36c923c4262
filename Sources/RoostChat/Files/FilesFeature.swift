enum FilesFeature: Feature {
    static let commands: [any StoredCommand.Type] = [FileCommand.self]
    static let reads: [any DeclaredRead.Type] = [
        FileRead.self, FilesRead.self, FileUsesRead.self, FileCopyRead.self, FileBlockRead.self, AnnouncementRead.self,
    ]
    static let rows: [any TableRow.Type] = [FileRecord.self]
}
