import Foundation

/// The unused middle of a b-tree page. When SQLite moves rows to another page, it can leave copies of them there, which
/// `secure_delete` never finds. The layout is described in https://sqlite.org/fileformat2.html.
enum PageGap {
    private static let usableBytes = PageChecksum.pageBytes - Int(CheckedFile.reservedBytes)
    /// Pointer maps begin with the second page, and recur at this distance.
    private static let mapDistance = Int64(usableBytes / 5 + 1)
    /// How far a database may have grown beyond its file, in pages: 64 GiB of write-ahead log.
    private static let maxGrowth: Int64 = 1 << 24

    /// Fills the gap with zeros, if this is a b-tree page.
    /// - Parameter fileBytes: the size of the database file. It is seldom needed.
    static func clear(in page: UnsafeMutableRawPointer, at offset: Int64, fileBytes: () -> Int64?) {
        func number(at place: Int) -> Int { Int(page.loadUnaligned(fromByteOffset: place, as: UInt16.self).bigEndian) }
        let headerBytes: Int
        switch page.load(as: UInt8.self) {
        case 2, 5: headerBytes = 12
        case 10, 13: headerBytes = 8
        default: return
        }
        let pageBytes = Int64(PageChecksum.pageBytes)
        let start = headerBytes + 2 * number(at: 3)
        let end = number(at: 5)
        guard offset / pageBytes % mapDistance != 1, start < end, end <= usableBytes else { return }
        // All bytes are zero if the first is, and each equals the next.
        if page.load(fromByteOffset: start, as: UInt8.self) == 0,
            memcmp(page + start, page + start + 1, end - start - 1) == 0
        {
            return
        }
        // Other pages begin with the number of a page. In a huge database, that can look like a header.
        let asLink = Int64(page.loadUnaligned(as: UInt32.self).bigEndian)
        guard let size = fileBytes(), asLink > size / pageBytes + maxGrowth else { return }
        (page + start).initializeMemory(as: UInt8.self, repeating: 0, count: end - start)
    }
}
