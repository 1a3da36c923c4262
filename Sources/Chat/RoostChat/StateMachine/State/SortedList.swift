/// A sorted array in blocks, so that inserting moves a few hundred elements at most. The caller keeps it sorted. A short
/// list is a single array.
struct SortedList<Element: Sendable>: Collection, Sendable {
    struct Index: Comparable {
        fileprivate var block: Int
        fileprivate var offset: Int

        static func < (a: Index, b: Index) -> Bool { a.block != b.block ? a.block < b.block : a.offset < b.offset }
    }

    private static var blockSize: Int { 256 }

    /// None of them is empty.
    private var blocks: [[Element]] = []
    /// The last block.
    private var tail: [Element] = []
    private(set) var count = 0

    var startIndex: Index { Index(block: 0, offset: 0) }
    var endIndex: Index { Index(block: blocks.count, offset: tail.count) }

    func index(after index: Index) -> Index {
        index.block < blocks.count && index.offset + 1 == blocks[index.block].count
            ? Index(block: index.block + 1, offset: 0) : Index(block: index.block, offset: index.offset + 1)
    }

    subscript(index: Index) -> Element {
        get { index.block < blocks.count ? blocks[index.block][index.offset] : tail[index.offset] }
        set { update(index.block) { $0[index.offset] = newValue } }
    }

    /// The first element that does not come before what is looked for.
    @inline(__always)
    func lowerBound(where precedes: (Element) -> Bool) -> Index {
        let block = blocks.lowerBound { precedes($0[$0.count - 1]) }
        return Index(block: block, offset: (block < blocks.count ? blocks[block] : tail).lowerBound(where: precedes))
    }

    mutating func insert(_ element: Element, at index: Index) {
        count += 1
        var front: [Element] = []
        update(index.block) { block in
            block.insert(element, at: index.offset)
            guard block.count == 2 * Self.blockSize else { return }
            front = Array(block[..<Self.blockSize])
            block.removeFirst(Self.blockSize)
        }
        if !front.isEmpty { blocks.insert(front, at: index.block) }
    }

    mutating func remove(at index: Index) {
        count -= 1
        update(index.block) { $0.remove(at: index.offset) }
        if index.block < blocks.count, blocks[index.block].isEmpty { blocks.remove(at: index.block) }
    }

    private mutating func update(_ block: Int, _ change: (inout [Element]) -> Void) {
        if block < blocks.count { change(&blocks[block]) } else { change(&tail) }
    }
}
