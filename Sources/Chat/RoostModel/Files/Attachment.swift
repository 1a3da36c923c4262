public enum FileKind {}

/// An uploaded file. The server chooses the id so that it falls into the uploader's partition.
public typealias FileID = Identifier<FileKind>

/// A file as a message names it. A sender gives only `file`; the server fills in the rest from the upload.
public struct Attachment: Sendable, Equatable, Decodable {
    public static let maxPerMessage = 10
    /// In bytes of UTF-8.
    public static let maxName = 255
    public static let maxType = 255
    public static let maxPreview = 2_048
    public static let maxWaveform = 256
    public static let maxLevel: UInt32 = 1_024
    /// In seconds.
    public static let maxDuration = 1_000_000.0

    public var file: FileID
    public var name: String
    /// The media type that the uploader declared.
    public var type: String
    /// In bytes.
    public var size: UInt64
    /// In pixels.
    public var width: UInt32?
    public var height: UInt32?
    /// What a client shows until the file is loaded, such as a ThumbHash or a tiny `data:` URL.
    public var preview: String?
    /// Of a sound or a video, in seconds. It is kept to the millisecond.
    public var duration: Double?
    /// How loud a sound is from its start to its end. Clients scale the levels to the highest.
    public var waveform: [UInt32]?

    private enum CodingKeys: String, CodingKey {
        case name, type, size, width, height, preview, duration, waveform
        case file = "file_id"
    }

    public init(
        file: FileID, name: String = "", type: String = "", size: UInt64 = 0, width: UInt32? = nil,
        height: UInt32? = nil, preview: String? = nil, duration: Double? = nil, waveform: [UInt32]? = nil
    ) {
        self.file = file
        self.name = name
        self.type = type
        self.size = size
        self.width = width
        self.height = height
        self.preview = preview
        self.duration = duration
        self.waveform = waveform
    }
}

extension Identifier where Kind == FileKind {
    private static var avatarPrefix: String { "upload:" }

    /// The `avatar` that names this file.
    package var avatar: String { Self.avatarPrefix + description }

    /// Nil for any other avatar.
    package init?(avatar: String?) {
        guard let avatar, avatar.utf8.starts(with: Self.avatarPrefix.utf8) else { return nil }
        self.init(String(avatar.dropFirst(Self.avatarPrefix.count)))
    }
}

extension Message {
    public var attachments: [Attachment] { details?.attachments ?? [] }
}
