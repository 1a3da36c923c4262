import Foundation

/// Erases the unused middle of a b-tree page. When SQLite moves rows to another page, it can leave copies of them in
/// that gap, which its option `secure_delete` never erases. The layout is described in
/// https://sqlite.org/fileformat2.html.
enum PageGap {
    private static let usableBytes = PageChecksum.pageBytes - Int(CheckedFile.reservedBytes)
    /// The distance between SQLite's pointer-map pages, of which the first is the file's second page. They have no gap,
    /// and must be left alone.
    private static let mapDistance = Int64(usableBytes / 5 + 1)
    /// The most pages by which a database may be larger than its file, because new pages are still in the write-ahead
    /// log. The value corresponds to a log of 64 GiB.
    private static let maxGrowth: Int64 = 1 << 24

    /// Fills the page's gap with zeros, if the page is a b-tree page.
    /// - Parameter fileBytes: returns the size of the database file, which is seldom needed.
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
        // The gap is already clear if its first byte is zero, and each byte equals the next.
        if page.load(fromByteOffset: start, as: UInt8.self) == 0,
            memcmp(page + start, page + start + 1, end - start - 1) == 0
        {
            return
        }
        // Other kinds of pages begin with a page number, which in a huge database can look like a b-tree header. So the
        // page is changed only if its first four bytes are too large to be a page number.
        let asLink = Int64(page.loadUnaligned(as: UInt32.self).bigEndian)
        guard let size = fileBytes(), asLink > size / pageBytes + maxGrowth else { return }
        (page + start).initializeMemory(as: UInt8.self, repeating: 0, count: end - start)
    }
}
