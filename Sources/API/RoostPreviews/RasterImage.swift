internal import NIOCore

/// The format and size of a picture, read from its header. No pixels are decoded.
struct RasterImage: Equatable {
    enum Format: String {
        case png, jpeg, gif, webp
    }

    /// The most pixels that a picture may have. Without a limit, a small file could decompress to more than a phone's
    /// memory holds.
    static let maxPixels: UInt64 = 25_000_000

    let format: Format
    let width: UInt32
    let height: UInt32

    /// Returns nil for any other kind of file, SVG included, and for a picture with no pixels or too many.
    init?(_ file: ByteBuffer) {
        guard let (format, width, height) = Self.header(of: file.slice()),
            (1...Self.maxPixels).contains(UInt64(width) * UInt64(height))
        else { return nil }
        self.format = format
        self.width = width
        self.height = height
    }

    private static func header(of file: ByteBuffer) -> (Format, UInt32, UInt32)? {
        func has(_ text: String, at index: Int) -> Bool {
            file.readableBytesView.dropFirst(index).starts(with: text.unicodeScalars.map { UInt8($0.value) })
        }
        // A number beyond the end of the file is read as 0, which is not a valid width or height.
        func big(_ index: Int) -> UInt32 { file.getInteger(at: index) ?? 0 }
        func little(_ index: Int) -> UInt32 { big(index).byteSwapped }
        if has("\u{89}PNG\r\n\u{1a}\n", at: 0), has("IHDR", at: 12) { return (.png, big(16), big(20)) }
        if has("GIF87a", at: 0) || has("GIF89a", at: 0) { return (.gif, little(6) & 0xffff, little(6) >> 16) }
        if has("\u{ff}\u{d8}\u{ff}", at: 0) { return jpegHeader(of: file) }
        guard has("RIFF", at: 0), has("WEBP", at: 8), file.readableBytes >= 30 else { return nil }
        if has("VP8 ", at: 12) { return (.webp, little(26) & 0x3fff, little(26) >> 16 & 0x3fff) }
        if has("VP8L", at: 12) { return (.webp, little(21) & 0x3fff + 1, little(21) >> 14 & 0x3fff + 1) }
        return has("VP8X", at: 12) ? (.webp, little(23) >> 8 + 1, little(26) >> 8 + 1) : nil
    }

    /// Skips JPEG segments up to the first start-of-frame segment, which contains the size.
    private static func jpegHeader(of file: ByteBuffer) -> (Format, UInt32, UInt32)? {
        var index = 2
        while let segment: UInt32 = file.getInteger(at: index), segment >> 24 == 0xff {
            switch segment >> 16 & 0xff {
            case 0xff: index += 1
            case 0xc0...0xc2:
                let size: UInt32 = file.getInteger(at: index + 5) ?? 0
                return (.jpeg, size & 0xffff, size >> 16)
            default: index += 2 + Int(segment & 0xffff)
            }
        }
        return nil
    }
}
