enum FilesFeature: Feature {
    static let reads: [any DeclaredRead.Type] = [
        FileRead.self, FilesRead.self, FileUsesRead.self, FileCopyRead.self, FileBlockRead.self,
    ]
}
