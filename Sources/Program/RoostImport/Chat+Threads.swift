internal import RoostModel

extension Chat {
    /// Returns, for each of the chat's messages, the `thread` of its import record: the seq of the thread's root in the
    /// records, or 0 if the message is in no thread. A negative number names a root that the cluster already has: -7 is
    /// the message with the seq 7 in the cluster.
    ///
    /// Slack's replies name their root. In a Telegram forum, a message replies to the title of its topic or to another
    /// message of the topic.
    func threads(of product: History.Product) -> [Int64] {
        var roots = [Int64](repeating: 0, count: count)
        // If the root of a Slack thread is deleted or not found, the thread's first reply takes its place.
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
            // A message that the cluster already has stays where it is. Imports by version 1.1 put no message into a
            // thread.
            guard let matches = continuation?.matches, let stored = matches[index] else { continue }
            if roots[index] > 0, let root = stored.thread?.root, matches[Int(roots[index]) - 1]?.seq == root {
                continue
            }
            roots[index] = -Int64(clamping: stored.thread?.root ?? 0)
        }
        return roots
    }
}
