internal import RoostModel

extension Chat {
    /// The `thread` of each entry in the records, or 0 if it is in the main line. A negative number names a root by its seq
    /// in the cluster, as `Import.Continuation` explains.
    ///
    /// Slack's replies name their root. In a Telegram forum, a message answers the title of its topic or another message
    /// of the topic.
    func threads(of product: History.Product) -> [Int64] {
        var roots: [Int64] = Array(repeating: 0, count: count)
        // If Slack's root is deleted or not found, its first reply takes its place.
        var firstReplies: [Int64: Int] = [:]
        func thread(at index: Int) -> Int64 { roots[index] == 0 ? Int64(index + 1) : roots[index] }
        for (index, entry) in entries.enumerated() {
            let original = Int(clamping: entry.replyTo)
            if original >= 0, continuation?.omitted.contains(original) != true {
                let isRoot = product == .slack || forumTopics.contains(entries[original].number)
                roots[index] = isRoot ? thread(at: original) : roots[original]
            } else if let stored = storedOriginals[index] {
                roots[index] = -Int64(clamping: stored.root ?? (product == .slack || stored.isTitle ? stored.seq : 0))
            } else if product == .slack, let missing = missingOriginals[index] {
                if let first = firstReplies[missing] {
                    roots[index] = thread(at: first)
                } else {
                    firstReplies[missing] = index
                }
            }
            // A stored message stays where it is. Release 1.1 put all of them into the main line.
            guard let matches = continuation?.matches, let stored = matches[index] else { continue }
            if roots[index] > 0, let root = stored.thread?.root, matches[Int(roots[index]) - 1]?.seq == root {
                continue
            }
            roots[index] = -Int64(clamping: stored.thread?.root ?? 0)
        }
        return roots
    }
}
