/// The checksum of a database page. A row's own checksum only helps once the row is found; this one covers what SQLite
/// finds rows by. It leaves out the bodies of log rows, which are repaired one by one.
///
/// The layout of pages and the sum, which SQLite uses for its write-ahead log, are described in
/// https://sqlite.org/fileformat2.html. It is several times faster than `CRC32C`.
struct PageChecksum {
    static let pageBytes = 4_096
    private static let tableLeaf: UInt8 = 13
    /// Enough for a cell's length and rowid.
    private static let cellPrefixBytes = 12

    private let page: UnsafePointer<UInt8>
    private var sums: (UInt32, UInt32)

    var value: UInt64 { UInt64(sums.0) << 32 | UInt64(sums.1) }

    /// Accepts any `pageBytes` bytes. The offset in the file exposes a page that was written to the wrong place.
    init(of bytes: UnsafeRawPointer, at offset: Int64) {
        page = bytes.assumingMemoryBound(to: UInt8.self)
        sums = (1, UInt32(truncatingIfNeeded: offset / Int64(Self.pageBytes)))
        if page[0] == 0 {
            // The rest of a long row, or a free page. Both begin with the number of the next one.
            add(4, at: 0)
        } else if page[0] == Self.tableLeaf, hasCheckedRows {
            addLeafStructure()
        } else {
            add(Self.pageBytes, at: 0)
        }
    }

    /// Our tables with a rowid have it as their first column, which is stored as NULL. The schema and the list of
    /// migrations, whose rows have no checksums, begin with text.
    private var hasCheckedRows: Bool {
        // Skips the first cell's length, its rowid and the length of its header.
        var (place, varints) = (number(at: 8), 3)
        while varints > 0, place < Self.pageBytes {
            if page[place] < 0x80 { varints -= 1 }
            place += 1
        }
        return place < Self.pageBytes && page[place] == 0
    }

    /// The header, the cell pointers, the start of each cell and the list of free blocks.
    private mutating func addLeafStructure() {
        let end = min(8 + 2 * number(at: 3), Self.pageBytes)
        add(end, at: 0)
        var pointer = 8
        while pointer < end {
            add(Self.cellPrefixBytes, at: number(at: pointer))
            pointer += 2
        }
        var link = 1
        while number(at: link) > link {
            link = number(at: link)
            add(4, at: link)
        }
    }

    private func number(at place: Int) -> Int {
        place + 2 <= Self.pageBytes ? Int(page[place]) << 8 | Int(page[place + 1]) : 0
    }

    /// Rounds `count` up to whole words, and stops at the end of the page.
    private mutating func add(_ count: Int, at start: Int) {
        let (bytes, end) = (UnsafeRawPointer(page), min(start + count, Self.pageBytes - 3))
        var (first, second) = sums
        var place = start
        while place < end {
            let word = bytes.loadUnaligned(fromByteOffset: place, as: UInt32.self).littleEndian
            (first, second) = (second, first &+ word &+ second)
            place &+= 4
        }
        sums = (first, second)
    }
}
