internal import Foundation

/// Joins JavaScript modules into one script, which compresses to two thirds and takes one request. It knows only the forms
/// that the client and the chat use: an import on one line, and `export` before a declaration.
struct ScriptBundle: Sendable {
    /// Thrown for any other form, a cycle or a missing file.
    private struct Unsupported: Error {}

    private struct Module {
        /// The script that contains it.
        let entry: String
        /// The constant that holds its exports.
        let constant: String
        /// It is nil while the module is being added.
        var exports: [Substring]?
    }

    /// The script that is being made.
    private struct Script {
        let path: String
        /// Whether it takes in the modules that no other script contains.
        let isEntry: Bool
        var imports: [String] = []
        var modules: String = ""

        /// The way from its folder to the root.
        var root: String { "./" + String(repeating: "../", count: path.utf8.count { $0 == UInt8(ascii: "/") }) }

        mutating func add(_ name: String?, from module: String) {
            let line = "import \(name.map { "{ \($0) } from " } ?? "")'\(root)\(module)';"
            if !imports.contains(line) { imports.append(line) }
        }
    }

    private static let declarations = ["async function ", "function ", "class ", "const "]

    private let read: @Sendable (String) -> String?
    /// These stay modules of their own.
    private let apart: Set<String>
    /// Whether other scripts can import the joined modules.
    private let isShared: Bool
    private var modules: [String: Module] = [:]
    private var entries: [String: String] = [:]

    /// Nil if the script cannot be joined, and has to be served as it is.
    static func text(of path: String, apart: Set<String> = [], read: @escaping @Sendable (String) -> String?) -> String?
    {
        ScriptBundle([path], apart: apart, isShared: false, read: read)?.entries[path]
    }

    /// Each entry takes in the modules that it imports, unless an earlier one has them.
    init?(_ paths: [String], apart: Set<String>, isShared: Bool, read: @escaping @Sendable (String) -> String?) {
        self.read = read
        self.apart = apart.union(isShared ? paths : [])
        self.isShared = isShared
        for path in paths {
            guard let text = try? render(Script(path: path, isEntry: true)) else { return nil }
            entries[path] = text
        }
    }

    /// Returns any script in the form that goes with the entries, so that no module runs twice.
    func text(of path: String) -> String? {
        var bundle = self
        var script = Script(path: path, isEntry: false)
        guard let module = modules[path] else { return entries[path] ?? (try? bundle.render(script)) }
        script.add(module.constant, from: module.entry)
        let names = (module.exports ?? []).joined(separator: ", ")
        return "\(script.imports.joined())\nexport const { \(names) } = \(module.constant)\n"
    }

    private mutating func render(_ empty: Script) throws -> String {
        var script = empty
        let own = try lines(of: empty.path, in: &script)
        return script.imports.joined() + script.modules + own.joined(separator: "\n")
    }

    /// The module with its imports replaced by the constants of their modules.
    private mutating func lines(of path: String, in script: inout Script) throws -> [String] {
        guard let text = read(path) else { throw Unsupported() }
        let folder = path.split(separator: "/").dropLast()
        let base = script.root + folder.map { $0 + "/" }.joined()
        return try text.utf8.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false).map { bytes in
            let line = String(Substring(bytes))
            guard line.hasPrefix("import ") || line.hasPrefix("export {") else {
                guard isShared, path != script.path, strstr(line, "import(") != nil else { return line }
                return ["import('", "import(`"].reduce(line) { $0.replacingOccurrences(of: $1, with: $1 + base) }
            }
            // `import './a.js'`, or `import NAMES from './a.js'`, or the latter with `export`.
            let parts = line.split(separator: "'")
            guard parts.count == 2, parts[1].hasPrefix(".") else { throw Unsupported() }
            let target = try Self.path(parts[1], from: folder)
            guard script.isEntry || modules[target] != nil else { return line }
            let words = parts[0].split(separator: " ").dropFirst().dropLast()
            guard !apart.contains(target) else {
                guard line.hasPrefix("import "), words.first ?? "{" == "{" else { throw Unsupported() }
                let names = words.dropFirst().dropLast().joined(separator: " ").components(separatedBy: ", ")
                for name in names { script.add(name.isEmpty ? nil : name, from: target) }
                return ""
            }
            let constant = try add(target, to: &script)
            guard let first = words.first else { return "" }
            guard first == "{" || first == "*" else { throw Unsupported() }
            let names = words.dropFirst(first == "*" ? 2 : 0).map { $0 == "as" ? ":" : $0 }.joined(separator: " ")
            return "\(line.hasPrefix("export") ? "export " : "")const \(names) = \(constant);"
        }
    }

    /// Each module gets a scope of its own, after those that it imports.
    private mutating func add(_ path: String, to script: inout Script) throws -> String {
        if let known = modules[path] {
            guard known.exports != nil else { throw Unsupported() }
            if known.entry != script.path { script.add(known.constant, from: known.entry) }
            return known.constant
        }
        let constant = "$\(modules.count)"
        modules[path] = Module(entry: script.path, constant: constant)
        var exports: [Substring] = []
        let body = try lines(of: path, in: &script).map { line in
            guard line.hasPrefix("export ") else { return line }
            let declaration = line.dropFirst("export ".count)
            guard let keyword = Self.declarations.first(where: declaration.hasPrefix) else { throw Unsupported() }
            exports.append(declaration.dropFirst(keyword.count).prefix { $0.isLetter || $0.isNumber || $0 == "_" })
            return String(declaration)
        }
        script.modules += "\(isShared ? "export " : "")const \(constant) = (() => {\n\(body.joined(separator: "\n"))\n"
        script.modules += "return { \(exports.joined(separator: ", ")) }\n})();\n"
        modules[path]?.exports = exports
        return constant
    }

    private static func path(_ relative: Substring, from folder: some Sequence<Substring>) throws -> String {
        var parts = Array(folder)
        for part in relative.split(separator: "/") where part != "." {
            if part != ".." {
                parts.append(part)
            } else if parts.popLast() == nil {
                throw Unsupported()
            }
        }
        return parts.joined(separator: "/")
    }
}
