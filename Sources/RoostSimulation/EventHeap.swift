/// A priority queue with four children to a node: shallow, and siblings lie together.
struct EventHeap<Item: HeapItem> {
    private var items: [Item] = []

    var first: Item? { items.first }

    mutating func push(_ item: Item) {
        items.append(item)
        var child = items.count - 1
        while child > 0 {
            let parent = (child - 1) / 4
            guard item.precedes(items[parent]) else { break }
            items[child] = items[parent]
            child = parent
        }
        items[child] = item
    }

    mutating func pop() -> Item? {
        guard let top = items.first, let last = items.popLast() else { return nil }
        guard !items.isEmpty else { return top }
        var parent = 0
        while true {
            let start = 4 * parent + 1
            guard start < items.count else { break }
            var least = start
            for child in (start + 1)..<max(start + 1, min(start + 4, items.count))
            where items[child].precedes(items[least]) {
                least = child
            }
            guard items[least].precedes(last) else { break }
            items[parent] = items[least]
            parent = least
        }
        items[parent] = last
        return top
    }
}

protocol HeapItem {
    func precedes(_ other: Self) -> Bool
}
