internal import Foundation

/// Bundles JavaScript modules into one script, which compresses to two thirds of their size and takes only one request.
/// It supports only the syntax that the JavaScript client and the web chat use: an import on a single line, and
/// `export` before a declaration.
struct ScriptBundle: Sendable {
    /// The error for any other syntax, for an import cycle, and for a missing file.
    private struct Unsupported: Error {}

    private struct Module {
        /// The path of the entry script (a script into which modules are bundled) that contains this module.
        let entry: String
        /// The name of the JavaScript constant that holds the module's exports.
        let constant: String
        /// The names that the module exports. It is nil while the module is being added, which reveals an import cycle.
        var exports: [Substring]?
    }

    /// A script that is being generated.
    private struct Script {
        let path: String
        /// Whether this is an entry script, which includes the imported modules that no other script contains yet.
        let isEntry: Bool
        var imports: [String] = []
        var modules: String = ""

        /// The relative path from the script's folder to the root folder.
        var root: String { "./" + String(repeating: "../", count: path.utf8.count { $0 == UInt8(ascii: "/") }) }

        mutating func add(_ name: String?, from module: String) {
            let line = "import \(name.map { "{ \($0) } from " } ?? "")'\(root)\(module)';"
            if !imports.contains(line) { imports.append(line) }
        }
    }

    private static let declarations = ["async function ", "function ", "class ", "const "]

    private let read: @Sendable (String) -> String?
    /// The paths of the modules that are never bundled, and stay separate files.
    private let apart: Set<String>
    /// Whether other scripts can import the bundled modules.
    private let isShared: Bool
    private var modules: [String: Module] = [:]
    private var entries: [String: String] = [:]

    /// Bundles one script with its imports. Returns nil if the script cannot be bundled, and has to be served as it is.
    static func text(of path: String, apart: Set<String> = [], read: @escaping @Sendable (String) -> String?) -> String?
    {
        ScriptBundle([path], apart: apart, isShared: false, read: read)?.entries[path]
    }

    /// Bundles the entry scripts at `paths`. Each includes the modules that it imports, unless an earlier entry has
    /// them. Returns nil if any of them cannot be bundled.
    init?(_ paths: [String], apart: Set<String>, isShared: Bool, read: @escaping @Sendable (String) -> String?) {
        self.read = read
        self.apart = apart.union(isShared ? paths : [])
        self.isShared = isShared
        for path in paths {
            guard let text = try? render(Script(path: path, isEntry: true)) else { return nil }
            entries[path] = text
        }
    }

    /// Returns the text to serve for any script. It gets bundled modules from their entry scripts, so that no module
    /// runs twice.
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

    /// Returns a module's lines, with each import replaced by the constant that holds the imported module's exports.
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
            // The line is `import './a.js'`, `import NAMES from './a.js'` or `export NAMES from './a.js'`.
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

    /// Adds a module to the script in its own function scope, after the modules that it imports. Returns the name of
    /// the constant that holds its exports.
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
