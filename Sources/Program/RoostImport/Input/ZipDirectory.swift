/// The list of files at the end of a zip, as PKWARE's APPNOTE describes it, with Zip64.
struct ZipDirectory {
    struct Entry {
        var isDeflated: Bool
        var crc: UInt32
        var packedSize: Int
        var size: Int
        /// The position of the entry's local header in the zip, in bytes.
        var offset: Int
    }

    static let maxEntries = 500_000
    /// A zip may unpack to this many times its size, or to `freeBytes` if that is more.
    static let maxRatio = 100
    static let freeBytes = 1 << 30
    private static let maxListBytes = 64 << 20

    private(set) var entries: [String: Entry] = [:]

    /// - Parameter bytes: reads a part of the zip, given an offset and a count of bytes.
    init(_ name: String, size: Int, bytes: (Int, Int) throws -> [UInt8]) throws {
        let damaged = InputFlaw("\(name) is damaged or incomplete: copy or export it again")
        let tail = try bytes(max(0, size - 66_000), 66_000)
        guard let end = (0..<max(0, tail.count - 21)).last(where: { tail.number($0, 4) == 0x0605_4b50 }) else {
            throw damaged
        }
        var length = tail.number(end + 12, 4)
        var start = tail.number(end + 16, 4)
        if end >= 20, tail.number(end - 20, 4) == 0x0706_4b50 {
            let record = try bytes(min(size, tail.number(end - 12, 8)), 56)
            length = record.number(40, 8)
            start = record.number(48, 8)
        } else if size > 0xffff_ffff, start + length < size - tail.count + end {
            // The macOS Finder has written zips above 4 GB without Zip64. Their offsets lack the upper bits.
            throw InputFlaw(
                "\(name) is larger than 4 GB, but not in the format for that: unpack it, and name the folder")
        }
        guard start <= size, length <= size - start else { throw damaged }
        let tooMany = InputFlaw("\(name) has too many files: unpack it, and name the folder")
        guard length <= Self.maxListBytes else { throw tooMany }
        let list = try bytes(start, length)
        let limit = max(Self.freeBytes, size * Self.maxRatio)
        var position = 0
        var total = 0
        while position < list.count {
            guard let (path, entry, next) = try Self.entry(in: list, at: position, of: name), entry.offset < size,
                entry.packedSize <= size
            else { throw damaged }
            position = next
            total += min(entry.size, limit + 1)
            guard total <= limit else {
                throw InputFlaw(
                    "\(name) would unpack to more than \(limit >> 20) MiB: if you trust it, unpack it and name the folder"
                )
            }
            // Dropbox's zips have an entry for the root folder itself.
            guard path != "/" else { continue }
            guard !path.hasPrefix("/"), !path.split(separator: "/").contains("..") else {
                throw InputFlaw("\(name) has the entry \(JSON.quoted(path)), which leads out of its folder")
            }
            guard !path.hasSuffix("/") else { continue }
            let plain = path.split(separator: "/").filter { $0 != "." }.joined(separator: "/")
            if plain.isPlainPath, let other = entries.updateValue(entry, forKey: plain), other.crc != entry.crc {
                throw InputFlaw("\(name) has two different files \(JSON.quoted(plain)): unpack it, and name the folder")
            }
            guard entries.count <= Self.maxEntries else { throw tooMany }
        }
    }

    private static func entry(in list: [UInt8], at start: Int, of name: String) throws -> (String, Entry, Int)? {
        func field(_ offset: Int, _ width: Int) -> Int { list.number(start + offset, width) }
        let extras = start + 46 + field(28, 2)..<start + 46 + field(28, 2) + field(30, 2)
        guard field(0, 4) == 0x0201_4b50, extras.upperBound <= list.count else { return nil }
        guard field(8, 2) & 1 == 0, [0, 8].contains(field(10, 2)) else {
            throw InputFlaw("\(name) is encrypted, or packed in an unusual way: unpack it, and name the folder")
        }
        /// Returns the content of the entry's extra field that has the given id.
        func extra(_ id: Int) -> [UInt8]? {
            var position = extras.lowerBound
            while position + 4 <= extras.upperBound {
                let end = min(position + 4 + list.number(position + 2, 2), extras.upperBound)
                if list.number(position, 2) == id { return Array(list[position + 4..<end]) }
                position = end
            }
            return nil
        }
        var numbers = [field(24, 4), field(20, 4), field(42, 4)]
        var position = 0
        for index in numbers.indices where numbers[index] == 0xffff_ffff {
            numbers[index] = extra(1)?.number(position, 8) ?? numbers[index]
            position += 8
        }
        let path = try path(Array(list[start + 46..<extras.lowerBound]), unicode: extra(0x7075), in: name)
        let entry = Entry(
            isDeflated: field(10, 2) == 8, crc: UInt32(field(16, 4)), packedSize: numbers[1], size: numbers[0],
            offset: numbers[2])
        return (path, entry, extras.upperBound + field(32, 2))
    }

    /// Decodes the path of an entry, which must be UTF-8. The zip's flag for UTF-8 is ignored, because Slack writes
    /// UTF-8 without setting it. Windows uses one of many code pages and does not say which, so such a path is refused.
    /// - Parameter unicode: Info-ZIP's extra field, with a version, the checksum of `bytes`, and the path in UTF-8.
    private static func path(_ bytes: [UInt8], unicode: [UInt8]?, in name: String) throws -> String {
        var bytes = bytes
        if let unicode, unicode.count > 5, unicode[0] == 1, unicode.number(1, 4) == Int(bytes.crc) {
            bytes = Array(unicode.dropFirst(5))
        }
        // Windows may separate folders with backslashes, which become slashes here.
        guard let path = String(validating: bytes.map { $0 == 0x5c ? 0x2f : $0 }, as: UTF8.self) else {
            let shown = JSON.quoted(String(decoding: bytes, as: UTF8.self))
            throw InputFlaw(
                "\(name) does not spell the file name \(shown) in UTF-8: unpack it on the computer that made it, "
                    + "and name the folder")
        }
        return path
    }
}

extension [UInt8] {
    /// The CRC-32 of the bytes. This slow computation is meant for short inputs: zlib checks the contents of files.
    var crc: UInt32 {
        ~reduce(UInt32.max) { sum, byte in
            (0..<8).reduce(sum ^ UInt32(byte)) { sum, _ in sum >> 1 ^ (sum & 1 == 1 ? 0xedb8_8320 : 0) }
        }
    }

    /// Reads a little-endian integer of `width` bytes at `offset`. Bytes beyond the end of the array count as 0.
    func number(_ offset: Int, _ width: Int) -> Int {
        Int(clamping: dropFirst(offset).prefix(width).reversed().reduce(UInt64(0)) { $0 << 8 | UInt64($1) })
    }
}
