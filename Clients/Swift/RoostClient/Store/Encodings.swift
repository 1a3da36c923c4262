public import RoostModel

extension Identifier: Encodable {
    public func encode(to encoder: any Encoder) throws { try description.encode(to: encoder) }
}

extension Attachment: Encodable {
    private enum Keys: String, CodingKey {
        case file = "file_id", name, type, size, width, height, preview, duration, waveform
    }

    public func encode(to encoder: any Encoder) throws {
        var fields = encoder.container(keyedBy: Keys.self)
        try fields.encode(file, forKey: .file)
        try fields.encode(name, forKey: .name)
        try fields.encode(type, forKey: .type)
        try fields.encode(size, forKey: .size)
        try fields.encodeIfPresent(width, forKey: .width)
        try fields.encodeIfPresent(height, forKey: .height)
        try fields.encodeIfPresent(preview, forKey: .preview)
        try fields.encodeIfPresent(duration, forKey: .duration)
        try fields.encodeIfPresent(waveform, forKey: .waveform)
    }
}
