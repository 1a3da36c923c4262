/// Operations on texts that take linear time for any input. The standard library's searches step backwards over
/// characters, which takes quadratic time in a run of flags.
extension String {
    /// Returns whether the text contains the bytes of `part`. This is the search of Knuth, Morris and Pratt.
    func containsBytes(of part: String) -> Bool {
        let wanted = Array(part.utf8)
        guard !wanted.isEmpty else { return true }
        // For each prefix of `wanted`, this is the length of the longest shorter prefix with which it ends.
        var borders = [0]
        func extended(_ matched: Int, by byte: UInt8) -> Int {
            var length = matched
            while length > 0, wanted[length] != byte { length = borders[length - 1] }
            return wanted[length] == byte ? length + 1 : 0
        }
        for index in 1..<wanted.count {
            let border = extended(borders[index - 1], by: wanted[index])
            borders.append(border)
        }
        var matched = 0
        for byte in utf8 {
            matched = extended(matched, by: byte)
            if matched == wanted.count { return true }
        }
        return false
    }

    func replacingScalar(_ scalar: Unicode.Scalar, with replacement: String) -> String {
        guard unicodeScalars.contains(scalar) else { return self }
        return unicodeScalars.split(separator: scalar, omittingEmptySubsequences: false).map { String($0) }
            .joined(separator: replacement)
    }
}
