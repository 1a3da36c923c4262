/// Writes international host names in ASCII (RFC 3492).
enum Punycode {
    private static let alphabet: [Character] = Array("abcdefghijklmnopqrstuvwxyz0123456789")

    /// Encodes one label, which is a part of a host name between dots. A label that is all ASCII stays as it is.
    static func label(_ scalars: [Unicode.Scalar]) -> String {
        let plain = String(String.UnicodeScalarView(scalars.filter(\.isASCII)))
        let points = scalars.map { Int($0.value) }
        var written = plain.utf8.count
        guard written < points.count else { return plain }
        var text = plain.isEmpty ? "xn--" : "xn--\(plain)-"
        var current = 128
        var delta = 0
        var bias = 72
        while let next = points.filter({ $0 >= current }).min() {
            delta += (next - current) * (written + 1)
            for point in points where point <= next {
                guard point == next else {
                    delta += 1
                    continue
                }
                append(delta, bias: bias, to: &text)
                bias = Self.bias(after: delta, count: written + 1, isFirst: written == plain.utf8.count)
                delta = 0
                written += 1
            }
            current = next + 1
            delta += 1
        }
        return text
    }

    /// Appends a number as a variable-length integer (RFC 3492, section 3.3).
    private static func append(_ number: Int, bias: Int, to text: inout String) {
        var rest = number
        for step in stride(from: 36, to: Int.max, by: 36) {
            let threshold = min(26, max(1, step - bias))
            guard rest >= threshold else { return text.append(alphabet[rest]) }
            text.append(alphabet[threshold + (rest - threshold) % (36 - threshold)])
            rest = (rest - threshold) / (36 - threshold)
        }
    }

    /// Returns the new bias, which predicts the size of the next delta from the last delta (RFC 3492, section 3.4).
    private static func bias(after delta: Int, count: Int, isFirst: Bool) -> Int {
        var scaled = delta / (isFirst ? 700 : 2)
        scaled += scaled / count
        var bias = 0
        while scaled > 455 {
            scaled /= 35
            bias += 36
        }
        return bias + 36 * scaled / (scaled + 38)
    }
}
